package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import dev.quorate.mapping.jackson2.CompositeKeys;
import java.io.IOException;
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

/// Writes sets and maps sorted, if the writer has a [Scope] as an attribute, so that equal values
/// have equal bytes on every JVM (rule K3).
final class SortingWriter extends ContainerSerializer<Object> implements ContextualSerializer {
    private static final long serialVersionUID = 1L;

    private final transient JsonSerializer<Object> plain;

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
    SortingWriter(JsonSerializer<?> plain, @Nullable Scope sortedFrom) {
        super(Object.class);
        this.plain = (JsonSerializer<Object>) plain;
        this.sortedFrom = sortedFrom;
    }

    /// Whether a type is a set or map with an order, or a container of one.
    static boolean declaresOrder(@Nullable JavaType type) {
        return type != null
                && (type.isTypeOrSubTypeOf(SequencedSet.class)
                        || type.isTypeOrSubTypeOf(SequencedMap.class)
                        || declaresOrder(type.getContentType()));
    }

    private Object sorted(Object value, SerializerProvider provider) throws IOException {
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
    private static List<Object> order(Collection<?> elements, SerializerProvider provider)
            throws IOException {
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
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider)
            throws IOException {
        plain.serialize(sorted(value, provider), out, provider);
    }

    @Override
    public void serializeWithType(
            Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
            throws IOException {
        Object sorted = sorted(value, provider);
        // the JSON names its class
        plain.serializeWithType(
                sorted instanceof SortedElements all ? new ArrayList<>(all) : sorted,
                out,
                provider,
                types);
    }

    @Override
    public JsonSerializer<?> createContextual(
            SerializerProvider provider, @Nullable BeanProperty property)
            throws JsonMappingException {
        JsonSerializer<?> own = provider.handlePrimaryContextualization(plain, property);
        if (property == null) {
            return new SortingWriter(own, Scope.ALL);
        }
        return new SortingWriter(own, declaresOrder(property.getType()) ? null : Scope.PROPERTIES);
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Object value) {
        return plain.isEmpty(provider, value);
    }

    @Override
    public @Nullable JavaType getContentType() {
        return plain instanceof ContainerSerializer<?> container
                ? container.getContentType()
                : null;
    }

    @Override
    public @Nullable JsonSerializer<?> getContentSerializer() {
        return plain instanceof ContainerSerializer<?> container
                ? container.getContentSerializer()
                : null;
    }

    @Override
    public boolean hasSingleElement(Object value) {
        return value instanceof Collection<?> elements && elements.size() == 1;
    }

    @Override
    protected ContainerSerializer<?> _withValueTypeSerializer(TypeSerializer types) {
        return plain instanceof ContainerSerializer<?> container
                ? new SortingWriter(container.withValueTypeSerializer(types), sortedFrom)
                : this;
    }
}
