package dev.quorate.internal.json;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.std.DelegatingDeserializer;

/// Reads a set or map, and refuses it if too many of its keys have the same hash code. A hash table
/// compares each such key with all others, which takes a minute for a message of 1 MiB.
final class CollisionLimit extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    /// @param plain Jackson's reader of collections or of maps
    CollisionLimit(ValueDeserializer<?> plain) {
        super(plain);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> plain) {
        return new CollisionLimit(plain);
    }

    @Override
    @SuppressWarnings("unchecked") // the plain reader chooses the types of the contents
    public Object deserialize(JsonParser in, DeserializationContext context) {
        ValueInstantiator creator =
                ((ValueInstantiator.Gettable) getDelegatee()).getValueInstantiator();
        if (!in.currentToken().isStructStart()
                || !creator.canCreateUsingDefault()
                || creator.canCreateUsingDelegate()
                || creator.canCreateUsingArrayDelegate()
                || creator.canCreateFromObjectWith()) {
            return super.deserialize(in, context);
        }
        Object result = creator.createUsingDefault(context);
        var _ =
                deserialize(
                        in,
                        context,
                        result instanceof Map
                                ? counting((Map<Object, Object>) result)
                                : counting((Collection<Object>) result));
        return result;
    }

    private static Collection<Object> counting(Collection<Object> set) {
        Map<Integer, Integer> counts = new HashMap<>();
        return new AbstractCollection<>() {
            @Override
            public boolean add(Object element) {
                boolean isNew = set.add(element);
                if (isNew) {
                    count(element, counts);
                }
                return isNew;
            }

            @Override
            public Iterator<Object> iterator() {
                return set.iterator();
            }

            @Override
            public int size() {
                return set.size();
            }
        };
    }

    /// The result looks empty, so that Jackson replaces the value of a repeated key instead of
    /// merging it.
    private static Map<Object, Object> counting(Map<Object, Object> map) {
        Map<Integer, Integer> counts = new HashMap<>();
        return new AbstractMap<>() {
            @Override
            public @Nullable Object put(Object key, Object value) {
                count(key, counts);
                return map.put(key, value);
            }

            @Override
            public Set<Map.Entry<Object, Object>> entrySet() {
                return Set.of();
            }
        };
    }

    private static void count(@Nullable Object key, Map<Integer, Integer> counts) {
        if (counts.merge(Objects.hashCode(key), 1, Integer::sum) > InputLimits.EQUAL_HASH_CODES) {
            throw new IllegalArgumentException(
                    "over "
                            + InputLimits.EQUAL_HASH_CODES
                            + " keys of a set or map have the same hash code: use a list, or"
                            + " improve their hashCode");
        }
    }
}
