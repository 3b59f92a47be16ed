package dev.quorate.internal.json;

import dev.quorate.internal.mapping.CompositeKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.std.StdContainerSerializer;

/// Writes sets and maps sorted, if the writer has a [Scope] as an attribute, so that equal values
/// have equal bytes on every JVM (rule K3).
final class SortingWriter extends StdContainerSerializer<Object> {
    private static final long serialVersionUID = 1L;

    private final transient ValueSerializer<Object> plain;

    /// The narrowest scope in which this value is sorted even if it has an order; null for none.
    private final @Nullable Scope sortedFrom;

    /// The elements of a collection whose order means nothing.
    static final class SortedElements extends ArrayList<Object> {
        private static final long serialVersionUID = 1L;
    }

    /// What is sorted; each includes those before it.
    enum Scope {
        /// Collections without an order, such as hash sets.
        UNORDERED,
        /// Sets and maps in properties, unless their declared type has an order.
        PROPERTIES,
        /// Also those outside of properties.
        ALL
    }

    @SuppressWarnings("unchecked") // it gets a collection or map like the one that it was made for
    SortingWriter(ValueSerializer<?> plain, @Nullable Scope sortedFrom) {
        super(Object.class);
        this.plain = (ValueSerializer<Object>) plain;
        this.sortedFrom = sortedFrom;
    }

    /// Whether a type is a set or map with an order, or a container of one.
    static boolean declaresOrder(@Nullable JavaType type) {
        return type != null
                && (type.isTypeOrSubTypeOf(SequencedSet.class)
                        || type.isTypeOrSubTypeOf(SequencedMap.class)
                        || declaresOrder(type.getContentType()));
    }

    private Object sorted(Object value, SerializationContext provider) {
        if (!(provider.getAttribute(Scope.class) instanceof Scope scope)) {
            return value;
        }
        Collection<?> elements =
                value instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) value;
        boolean ignoresOrder =
                sortedFrom != null && scope.compareTo(sortedFrom) >= 0 && elements instanceof Set;
        if (elements.size() < 2 || (!ignoresOrder && Ordering.of(elements) != Ordering.NONE)) {
            return value;
        }
        List<Object> order = order(elements, provider);
        if (!(value instanceof Map<?, ?> map)) {
            return order;
        }
        Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
        order.forEach(key -> copy.put(key, map.get(key)));
        return copy;
    }

    /// In their natural order if they are plain values of one class, and else by their JSON.
    private static List<Object> order(Collection<?> elements, SerializationContext provider) {
        List<Object> order = new SortedElements();
        order.addAll(elements);
        Object first = order.getFirst();
        if ((first instanceof String || first instanceof Long || first instanceof Integer)
                && order.stream().allMatch(first.getClass()::isInstance)) {
            order.sort(null);
            return order;
        }
        if (first instanceof Enum<?> constant
                && order.stream().allMatch(constant.getDeclaringClass()::isInstance)) {
            order.sort(null);
            return order;
        }
        ObjectMapper mapper = (ObjectMapper) provider.getAttribute(CompositeKeys.MAPPER);
        ObjectWriter writer = mapper.writer(provider.getConfig().getAttributes());
        IdentityHashMap<Object, String> texts = new IdentityHashMap<>();
        for (Object element : order) {
            texts.put(element, writer.writeValueAsString(element));
        }
        order.sort(Comparator.comparing(element -> texts.getOrDefault(element, "")));
        return order;
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializationContext provider) {
        plain.serialize(sorted(value, provider), out, provider);
    }

    @Override
    public void serializeWithType(
            Object value, JsonGenerator out, SerializationContext provider, TypeSerializer types) {
        Object sorted = sorted(value, provider);
        // the JSON names its class
        plain.serializeWithType(
                sorted instanceof SortedElements all ? new ArrayList<>(all) : sorted,
                out,
                provider,
                types);
    }

    @Override
    public ValueSerializer<?> createContextual(
            SerializationContext provider, @Nullable BeanProperty property) {
        ValueSerializer<?> own = provider.handlePrimaryContextualization(plain, property);
        if (property == null) {
            return new SortingWriter(own, Scope.ALL);
        }
        return new SortingWriter(own, declaresOrder(property.getType()) ? null : Scope.PROPERTIES);
    }

    @Override
    public boolean isEmpty(SerializationContext provider, Object value) {
        return plain.isEmpty(provider, value);
    }

    @Override
    public @Nullable JavaType getContentType() {
        return plain instanceof StdContainerSerializer<?> container
                ? container.getContentType()
                : null;
    }

    @Override
    public @Nullable ValueSerializer<?> getContentSerializer() {
        return plain instanceof StdContainerSerializer<?> container
                ? container.getContentSerializer()
                : null;
    }

    @Override
    public boolean hasSingleElement(Object value) {
        return value instanceof Collection<?> elements && elements.size() == 1;
    }

    @Override
    protected StdContainerSerializer<?> _withValueTypeSerializer(TypeSerializer types) {
        return plain instanceof StdContainerSerializer<?> container
                ? new SortingWriter(container.withValueTypeSerializer(types), sortedFrom)
                : this;
    }
}
