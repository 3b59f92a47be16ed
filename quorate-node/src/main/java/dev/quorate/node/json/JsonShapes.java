package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives the [Shape] of a type from the way in which Jackson writes it.
public final class JsonShapes {
    /// Limits of one type; what lies beyond is not examined.
    private static final int DEPTH_MAX = 12;

    private static final int PARTS_MAX = 5_000;
    private static final int TEXT_LENGTH_MAX = 60;
    private static final String OWN_FORMAT = "a format of the application";

    private final ObjectMapper mapper;
    private final SerializationConfig config;
    private final ArrayDeque<JavaType> path = new ArrayDeque<>();
    private int visited;

    private JsonShapes(ObjectMapper mapper) {
        this.mapper = mapper;
        config = mapper.getSerializationConfig();
    }

    /// The shape of a codec's values.
    public static Shape of(Codec<?> codec) {
        if (!(codec instanceof JsonCodec<?> json)) {
            return Shape.of(Shape.UNKNOWN);
        }
        ObjectMapper mapper =
                (ObjectMapper) json.reader().getAttributes().getAttribute(CompositeKeys.MAPPER);
        return new JsonShapes(mapper).visit(json.reader().getValueType());
    }

    /// One encoded value, as facts.
    public static Shape ofValue(Bytes json) {
        try {
            return facts(new ObjectMapper().readTree(json.toByteArray()));
        } catch (IOException _) {
            return Shape.of(Shape.UNKNOWN).as(Shape.Role.FACT);
        }
    }

    private static Shape facts(JsonNode value) {
        Map<String, Shape> parts = new TreeMap<>();
        value.properties().forEach(field -> parts.put(field.getKey(), facts(field.getValue())));
        String text = value.isObject() ? "an object" : value.toString();
        if (text.length() > TEXT_LENGTH_MAX) {
            text = "a value with the hash " + Long.toHexString(Hash64.of(Bytes.utf8(text)));
        }
        return Shape.of(text, parts).as(Shape.Role.FACT);
    }

    private Shape visit(JavaType type) {
        if (path.contains(type) || path.size() == DEPTH_MAX || ++visited > PARTS_MAX) {
            return Shape.of(Shape.UNKNOWN);
        }
        path.push(type);
        try {
            return describe(type).since(SinceVersions.ofClass(type.getRawClass()));
        } finally {
            path.pop();
        }
    }

    private Shape describe(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (type.isReferenceType() && raw == Optional.class) {
            return Shape.of("an Optional", Map.of("[]", visit(type.getContentType())));
        }
        if (type.isMapLikeType()) {
            return Shape.of(
                    "a map",
                    Map.of("[key]", visit(type.getKeyType()), "[]", visit(type.getContentType())));
        }
        if (type.isContainerType() && raw != byte[].class && raw != char[].class) {
            return Shape.of(
                    type.isTypeOrSubTypeOf(Set.class) ? "a set" : "a list",
                    Map.of("[]", visit(type.getContentType())));
        }
        if (raw.isPrimitive() || raw.isArray() || raw.getName().startsWith("java.")) {
            return Shape.of(raw.getSimpleName());
        }
        BeanDescription bean = config.introspect(type);
        if (raw.isEnum()) {
            return Shape.of("an enum", constants(raw));
        }
        if (type.isAbstract()) {
            return alternatives(type, bean);
        }
        AnnotatedMember delegate = bean.findJsonValueAccessor();
        if (delegate != null) {
            return visit(delegate.getType());
        }
        return new BeanShapes(mapper).writer(type) == null ? Shape.of(OWN_FORMAT) : fields(bean);
    }

    private Map<String, Shape> constants(Class<?> type) {
        Map<String, Shape> parts = new TreeMap<>();
        for (Object each : type.getEnumConstants()) {
            Enum<?> constant = (Enum<?>) each;
            JsonNode stored = mapper.valueToTree(constant);
            JsonAlias former = fieldOf(constant).getAnnotation(JsonAlias.class);
            parts.put(
                    stored.isValueNode() ? stored.asText() : constant.name(),
                    new Shape(
                            // a number may be the position, which another constant can take
                            stored.isTextual() ? "a constant" : constant.name(),
                            Shape.Role.ALTERNATIVE,
                            Shape.Status.USED,
                            SinceVersions.ofConstant(constant),
                            former == null ? List.of() : List.of(former.value()),
                            new TreeMap<>()));
        }
        return parts;
    }

    private static Field fieldOf(Enum<?> constant) {
        try {
            return constant.getDeclaringClass().getField(constant.name());
        } catch (NoSuchFieldException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private Shape alternatives(JavaType type, BeanDescription bean) {
        Map<String, Shape> parts = new TreeMap<>();
        for (NamedType subtype :
                config.getSubtypeResolver()
                        .collectAndResolveSubtypesByClass(config, bean.getClassInfo())) {
            Class<?> raw = subtype.getType();
            if (type.isTypeOrSuperTypeOf(raw)
                    && (raw.isEnum() || !Modifier.isAbstract(raw.getModifiers()))) {
                JavaType own =
                        mapper.getTypeFactory()
                                .constructSpecializedType(
                                        type, raw, /* relaxedCompatibilityCheck= */ true);
                parts.put(
                        subtype.hasName() ? subtype.getName() : raw.getSimpleName(),
                        visit(own).as(Shape.Role.ALTERNATIVE));
            }
        }
        JsonTypeInfo tag = bean.getClassAnnotations().get(JsonTypeInfo.class);
        String property = tag == null ? "type" : tag.property();
        return Shape.of("one of several classes, named in \"" + property + "\"", parts);
    }

    private Shape fields(BeanDescription bean) {
        SortedMap<String, Shape> parts = new TreeMap<>();
        JsonFormat format = bean.getClassAnnotations().get(JsonFormat.class);
        boolean isArray = format != null && format.shape() == JsonFormat.Shape.ARRAY;
        for (BeanPropertyDefinition property : bean.findProperties()) {
            AnnotatedMember accessor = property.getAccessor();
            if (accessor != null && property.couldDeserialize() && !isOneWay(accessor)) {
                parts.put(
                        property.getName(),
                        field(property, accessor, isArray ? " at position " + parts.size() : ""));
            }
        }
        JsonIgnoreProperties removed = bean.getClassAnnotations().get(JsonIgnoreProperties.class);
        for (String name : removed == null ? new String[0] : removed.value()) {
            parts.put(
                    name, Shape.of(Shape.UNKNOWN).as(Shape.Role.FIELD).with(Shape.Status.RETIRED));
        }
        return Shape.of(isArray ? "an object written as an array" : "an object", parts);
    }

    /// Such a field does not come back from storage.
    private static boolean isOneWay(Annotated field) {
        JsonProperty declared = field.getAnnotation(JsonProperty.class);
        return declared != null
                && (declared.access() == JsonProperty.Access.READ_ONLY
                        || declared.access() == JsonProperty.Access.WRITE_ONLY);
    }

    private Shape field(
            BeanPropertyDefinition property, AnnotatedMember accessor, String position) {
        JsonSerialize writer = accessor.getAnnotation(JsonSerialize.class);
        boolean isCustom = writer != null && writer.using() != JsonSerializer.None.class;
        Shape content = isCustom ? Shape.of(OWN_FORMAT) : visit(property.getPrimaryType());
        JsonAlias former = accessor.getAnnotation(JsonAlias.class);
        return new Shape(
                content.kind().equals(Shape.UNKNOWN)
                        ? Shape.UNKNOWN
                        : content.kind() + formatOf(accessor) + position,
                Shape.Role.FIELD,
                accessor.hasAnnotation(Deprecated.class)
                        ? Shape.Status.DEPRECATED
                        : Shape.Status.USED,
                Math.max(content.since(), AbsentValues.versionOf(accessor)),
                former == null ? List.of() : List.of(former.value()),
                content.parts());
    }

    private static String formatOf(Annotated field) {
        JsonFormat format = field.getAnnotation(JsonFormat.class);
        return (field.hasAnnotation(JsonUnwrapped.class) ? ", unwrapped" : "")
                + (format == null
                        ? ""
                        : " written as " + (format.shape() + " " + format.pattern()).strip());
    }

    /// The declared class of a codec's values; null unless it is one of JSON.
    public static @Nullable Class<?> classOf(Codec<?> codec) {
        return codec instanceof JsonCodec<?> json
                ? json.reader().getValueType().getRawClass()
                : null;
    }
}
