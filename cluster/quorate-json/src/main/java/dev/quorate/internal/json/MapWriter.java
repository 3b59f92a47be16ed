package dev.quorate.internal.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonToken;
import tools.jackson.core.type.WritableTypeId;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.jdk.MapSerializer;
import tools.jackson.databind.ser.std.StdContainerSerializer;

/// Writes maps with an order in that order, and others sorted by key, so that equal maps have equal
/// bytes in every JVM.
final class MapWriter extends StdContainerSerializer<Map<?, ?>> {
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
    public void serialize(Map<?, ?> map, JsonGenerator out, SerializationContext provider) {
        plain.serialize(ordered(map), out, provider);
    }

    @Override
    public void serializeWithType(
            Map<?, ?> map, JsonGenerator out, SerializationContext provider, TypeSerializer types) {
        WritableTypeId id =
                types.writeTypePrefix(out, provider, types.typeId(map, JsonToken.START_OBJECT));
        plain.serializeWithoutTypeInfo(ordered(map), out, provider);
        types.writeTypeSuffix(out, provider, id);
    }

    @Override
    public ValueSerializer<?> createContextual(
            SerializationContext provider, BeanProperty property) {
        return new MapWriter((MapSerializer) plain.createContextual(provider, property), isState);
    }

    @Override
    public boolean isEmpty(SerializationContext provider, Map<?, ?> map) {
        return plain.isEmpty(provider, map);
    }

    @Override
    public JavaType getContentType() {
        return plain.getContentType();
    }

    @Override
    public ValueSerializer<?> getContentSerializer() {
        return plain.getContentSerializer();
    }

    @Override
    public boolean hasSingleElement(Map<?, ?> map) {
        return plain.hasSingleElement(map);
    }

    @Override
    protected StdContainerSerializer<?> _withValueTypeSerializer(TypeSerializer types) {
        return new MapWriter((MapSerializer) plain.withValueTypeSerializer(types), isState);
    }
}
