package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Writes maps with an order in that order, and others sorted by key, so that equal maps have equal
/// bytes in every JVM.
final class MapWriter extends ContainerSerializer<Map<?, ?>> implements ContextualSerializer {
    private static final long serialVersionUID = 1L;

    private final MapSerializer plain;
    private final boolean isState;

    /// The entries of a map without an order.
    static final class SortedCopy extends LinkedHashMap<Object, Object> {
        private static final long serialVersionUID = 1L;
    }

    MapWriter(MapSerializer plain, boolean isState) {
        super(plain);
        this.plain = plain;
        this.isState = isState;
    }

    private Map<?, ?> ordered(Map<?, ?> map) {
        boolean isSorted =
                map instanceof OrderReader.UnmarkedMap
                        ? !isState
                        : Ordering.of(map) == Ordering.NONE;
        if (!isSorted || map.size() < 2) {
            return map;
        }
        List<Map.Entry<?, ?>> entries = new ArrayList<>(map.entrySet());
        entries.sort((one, other) -> compare(one.getKey(), other.getKey()));
        SortedCopy sorted = new SortedCopy();
        entries.forEach(entry -> sorted.put(entry.getKey(), entry.getValue()));
        return sorted;
    }

    @SuppressWarnings("unchecked") // both have the same class
    private static int compare(Object one, Object other) {
        if (classOf(one) != classOf(other)) {
            return classOf(one).getName().compareTo(classOf(other).getName());
        }
        return one instanceof Comparable
                ? ((Comparable<Object>) one).compareTo(other)
                : one.toString().compareTo(other.toString());
    }

    private static Class<?> classOf(Object key) {
        return key instanceof Enum<?> constant ? constant.getDeclaringClass() : key.getClass();
    }

    @Override
    public void serialize(Map<?, ?> map, JsonGenerator out, SerializerProvider provider)
            throws IOException {
        plain.serialize(ordered(map), out, provider);
    }

    @Override
    public void serializeWithType(
            Map<?, ?> map, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
            throws IOException {
        WritableTypeId id = types.writeTypePrefix(out, types.typeId(map, JsonToken.START_OBJECT));
        plain.serializeWithoutTypeInfo(ordered(map), out, provider);
        types.writeTypeSuffix(out, id);
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty property)
            throws JsonMappingException {
        return new MapWriter((MapSerializer) plain.createContextual(provider, property), isState);
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Map<?, ?> map) {
        return plain.isEmpty(provider, map);
    }

    @Override
    public JavaType getContentType() {
        return plain.getContentType();
    }

    @Override
    public JsonSerializer<?> getContentSerializer() {
        return plain.getContentSerializer();
    }

    @Override
    public boolean hasSingleElement(Map<?, ?> map) {
        return plain.hasSingleElement(map);
    }

    @Override
    protected ContainerSerializer<?> _withValueTypeSerializer(TypeSerializer types) {
        return new MapWriter(plain._withValueTypeSerializer(types), isState);
    }
}
