package dev.quorate.internal.json;

import dev.quorate.internal.service.SharedMutableObject;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ContainerNode;

/// The objects that one walk of a [ValueCheck] has reached. Not thread-safe.
final class SeenObjects {
    private static final ClassValue<Boolean> IS_CONTAINER =
            new ClassValue<>() {
                @Override
                protected Boolean computeValue(Class<?> type) {
                    if (Collection.class.isAssignableFrom(type)
                            || Map.class.isAssignableFrom(type)) {
                        // no interface shows that a collection is read-only
                        return !type.getName()
                                .matches(".*(Immutable|Unmodifiable|Empty|Singleton|Copies).*");
                    }
                    return type.isArray()
                            || type == StringBuilder.class
                            || ContainerNode.class.isAssignableFrom(type)
                            || type.getPackageName().equals("java.util.concurrent.atomic");
                }
            };

    private final Set<Object> identified = Collections.newSetFromMap(new IdentityHashMap<>());
    private final @Nullable Map<Object, String> places;
    private @Nullable SharedMutableObject shared;

    SeenObjects(boolean findsShared) {
        places = findsShared ? new IdentityHashMap<>() : null;
    }

    /// Whether a bean of this class has a field that can be assigned.
    static boolean isAssignable(Class<?> bean) {
        return Stream.<Class<?>>iterate(bean, type -> type != null, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .anyMatch(field ->
                        (field.getModifiers()
                                        & (Modifier.FINAL | Modifier.STATIC | Modifier.TRANSIENT))
                                == 0);
    }

    /// Adds an object that is written once and then by its id, and returns whether it is new.
    boolean addIdentified(Object value) {
        return identified.add(value);
    }

    /// Adds a value if it is a collection, array or holder whose content can change.
    void addIfContainer(Object value, String place) {
        if (places != null
                && IS_CONTAINER.get(value.getClass())
                && !(value.getClass().isArray() && Array.getLength(value) == 0)) {
            addMutable(value, place);
        }
    }

    void addMutable(Object value, String place) {
        String first = places == null || shared != null ? null : places.put(value, place);
        if (first != null) {
            shared = new SharedMutableObject(value.getClass(), first, place);
        }
    }

    /// @throws SharedMutableObject for the first mutable object that was added twice
    void requireUnshared() {
        if (shared != null) {
            throw shared;
        }
    }
}
