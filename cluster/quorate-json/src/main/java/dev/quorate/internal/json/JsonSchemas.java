package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.quorate.internal.mapping.BeanShapes;
import dev.quorate.internal.mapping.MappingRules;
import dev.quorate.internal.types.Hash64;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;

/// Derives the [Schema] of a type by reflection, from the way in which Jackson writes it (rule V1).
public final class JsonSchemas {
    /// Limits of one type. What lies beyond is left to the checks of its data.
    private static final int DEPTH_MAX = 12;

    private static final int PARTS_MAX = 5_000;
    private static final int TEXT_LENGTH_MAX = 60;
    private static final String OWN_FORMAT = "a format of the application";
    private static final String ENCLOSING = "the type that encloses it at distance ";
    private static final String SEVERAL = "one of several classes, named in \"";
    private static final String UNWRAPPED = ", unwrapped";

    /// The text of a fact is stored.
    private static final ObjectMapper FACTS = JsonMapper.builderWithJackson2Defaults().build();

    private final ObjectMapper mapper;
    private final SerializationConfig config;

    /// The enclosing types, the outermost first.
    private final List<JavaType> path = new ArrayList<>();

    private int visited;

    private JsonSchemas(ObjectMapper mapper) {
        this.mapper = mapper;
        config = mapper.serializationConfig();
    }

    /// The schema of a codec's values.
    public static Schema of(Codec<?> codec) {
        return codec instanceof JsonCodec<?> json
                ? new JsonSchemas(json.mapper()).visit(json.reader().getValueType())
                : Schema.of(Schema.UNKNOWN);
    }

    /// One encoded value, as facts.
    public static Schema ofValue(Bytes json) {
        try {
            return facts(FACTS.readTree(json.toByteArray()));
        } catch (JacksonException _) {
            return Schema.of(Schema.UNKNOWN).as(Schema.Role.FACT);
        }
    }

    private static Schema facts(JsonNode value) {
        Map<String, Schema> parts = new TreeMap<>();
        value.properties().forEach(field -> parts.put(field.getKey(), facts(field.getValue())));
        return Schema.of(value.isObject() ? "an object" : shortened(value.toString()), parts)
                .as(Schema.Role.FACT);
    }

    private static String shortened(String text) {
        return text.length() > TEXT_LENGTH_MAX
                ? "a value with the hash " + Long.toHexString(Hash64.of(Bytes.utf8(text)))
                : text;
    }

    private Schema visit(JavaType type) {
        int earlier = path.indexOf(type);
        if (earlier >= 0) {
            return Schema.of(ENCLOSING + (path.size() - earlier));
        }
        if (path.size() == DEPTH_MAX || ++visited > PARTS_MAX) {
            return Schema.of(Schema.UNKNOWN);
        }
        path.add(type);
        try {
            return describe(type).since(SinceVersions.ofClass(type.getRawClass()));
        } finally {
            path.removeLast();
        }
    }

    private Schema describe(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (type.isReferenceType() && raw == Optional.class) {
            return Schema.of("an Optional", Map.of("[]", visit(type.getContentType())));
        }
        if (type.isMapLikeType()) {
            return Schema.of(
                    "a map",
                    Map.of("[key]", visit(type.getKeyType()), "[]", visit(type.getContentType())));
        }
        if (type.isContainerType() && raw != byte[].class && raw != char[].class) {
            return Schema.of(
                    type.isTypeOrSubTypeOf(Set.class) ? "a set" : "a list",
                    Map.of("[]", visit(type.getContentType())));
        }
        if (raw.isPrimitive() || raw.isArray() || raw.getName().startsWith("java.")) {
            return Schema.of(raw.getSimpleName());
        }
        BeanDescription bean = new BeanShapes(mapper).written(type);
        if (raw.isEnum()) {
            return Schema.of("an enum", constants(raw));
        }
        if (type.isAbstract()) {
            JsonTypeInfo tag = bean.getClassAnnotations().get(JsonTypeInfo.class);
            String property = tag == null ? MappingRules.TYPE_PROPERTY : tag.property();
            return Schema.of(SEVERAL + property + "\"", alternatives(type, bean));
        }
        AnnotatedMember delegate = bean.findJsonValueAccessor();
        if (delegate != null) {
            return visit(delegate.getType());
        }
        return new BeanShapes(mapper).writer(type) == null ? Schema.of(OWN_FORMAT) : fields(bean);
    }

    private Map<String, Schema> constants(Class<?> type) {
        Map<String, Schema> parts = new TreeMap<>();
        for (Object each : type.getEnumConstants()) {
            Enum<?> constant = (Enum<?>) each;
            JsonNode stored = mapper.valueToTree(constant);
            parts.put(
                    stored.isValueNode() ? stored.asString() : constant.name(),
                    new Schema(
                            // a number may be the position, which another constant can take
                            stored.isString() ? "a constant" : constant.name(),
                            Schema.Role.ALTERNATIVE,
                            Schema.Status.USED,
                            SinceVersions.ofConstant(constant),
                            aliasesOf(constant),
                            new TreeMap<>()));
        }
        return parts;
    }

    private static List<String> aliasesOf(Enum<?> constant) {
        try {
            JsonAlias former =
                    constant.getDeclaringClass()
                            .getField(constant.name())
                            .getAnnotation(JsonAlias.class);
            return former == null ? List.of() : List.of(former.value());
        } catch (NoSuchFieldException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private Map<String, Schema> alternatives(JavaType type, BeanDescription bean) {
        Map<String, Schema> parts = new TreeMap<>();
        Collection<NamedType> subtypes =
                config.getSubtypeResolver()
                        .collectAndResolveSubtypesByClass(config, bean.getClassInfo());
        for (NamedType subtype :
                subtypes.stream().sorted(Comparator.comparing(JsonSchemas::nameOf)).toList()) {
            Class<?> raw = subtype.getType();
            if (type.isTypeOrSuperTypeOf(raw)
                    && !type.hasRawClass(raw)
                    && (raw.isEnum() || !Modifier.isAbstract(raw.getModifiers()))) {
                JavaType own =
                        mapper.getTypeFactory()
                                .constructSpecializedType(
                                        type, raw, /* relaxedCompatibilityCheck= */ true);
                parts.put(nameOf(subtype), visit(own).as(Schema.Role.ALTERNATIVE));
            }
        }
        return parts;
    }

    private static String nameOf(NamedType subtype) {
        return subtype.hasName() ? subtype.getName() : subtype.getType().getSimpleName();
    }

    private Schema fields(BeanDescription bean) {
        SortedMap<String, Schema> parts = new TreeMap<>();
        JsonFormat format = bean.getClassAnnotations().get(JsonFormat.class);
        boolean isArray = format != null && format.shape() == JsonFormat.Shape.ARRAY;
        BeanDeserializerBase reader = new BeanShapes(mapper).reader(bean.getType());
        for (BeanPropertyDefinition property : bean.findProperties()) {
            AnnotatedMember accessor = property.getAccessor();
            String name = property.getName();
            if (accessor != null
                    && !isOneWay(accessor)
                    && (property.couldDeserialize()
                            || (reader != null
                                    && reader.findProperty(property.getFullName()) != null))) {
                parts.put(
                        name,
                        field(property, accessor, isArray ? " at position " + parts.size() : ""));
            }
        }
        JsonIgnoreProperties removed = bean.getClassAnnotations().get(JsonIgnoreProperties.class);
        for (String name : removed == null ? new String[0] : removed.value()) {
            parts.put(
                    name,
                    Schema.of(Schema.UNKNOWN).as(Schema.Role.FIELD).with(Schema.Status.RETIRED));
        }
        return Schema.of(isArray ? "an object written as an array" : "an object", parts);
    }

    /// Such a field does not come back from storage.
    private static boolean isOneWay(Annotated field) {
        JsonProperty declared = field.getAnnotation(JsonProperty.class);
        return declared != null
                && (declared.access() == JsonProperty.Access.READ_ONLY
                        || declared.access() == JsonProperty.Access.WRITE_ONLY);
    }

    private Schema field(
            BeanPropertyDefinition property, AnnotatedMember accessor, String position) {
        JsonSerialize writer = accessor.getAnnotation(JsonSerialize.class);
        Schema content =
                writer != null && writer.using() != ValueSerializer.None.class
                        ? Schema.of(OWN_FORMAT)
                        : visit(property.getPrimaryType());
        JsonAlias former = accessor.getAnnotation(JsonAlias.class);
        return new Schema(
                content.kind().equals(Schema.UNKNOWN)
                        ? Schema.UNKNOWN
                        : content.kind() + formatOf(accessor) + position,
                Schema.Role.FIELD,
                isDeprecated(accessor) ? Schema.Status.DEPRECATED : Schema.Status.USED,
                Math.max(content.since(), AbsentValues.versionOf(accessor)),
                former == null ? List.of() : List.of(former.value()),
                content.parts());
    }

    /// Kotlin keeps the annotations of a property on a method of their own.
    private static boolean isDeprecated(AnnotatedMember field) {
        String holder = "(get)?" + Pattern.quote(field.getName()) + "\\$annotations";
        return field.hasAnnotation(Deprecated.class)
                || Stream.of(field.getDeclaringClass().getDeclaredMethods())
                        .filter(method ->
                                method.isSynthetic() && method.getName().matches("(?i)" + holder))
                        .flatMap(method -> Stream.of(method.getAnnotations()))
                        .anyMatch(
                                one -> one.annotationType().getName().equals("kotlin.Deprecated"));
    }

    private static String formatOf(Annotated field) {
        JsonFormat format = field.getAnnotation(JsonFormat.class);
        return (field.hasAnnotation(JsonUnwrapped.class) ? UNWRAPPED : "")
                + (format == null
                        ? ""
                        : " written as " + (format.shape() + " " + format.pattern()).strip());
    }

    /// Whether a value may have fields that its schema does not list.
    static boolean isOpaque(Schema schema) {
        return Stream.of(Schema.UNKNOWN, OWN_FORMAT, ENCLOSING, SEVERAL, "Object")
                .anyMatch(schema.kind()::startsWith);
    }

    static boolean isUnwrapped(Schema field) {
        return field.kind().contains(UNWRAPPED);
    }

    /// The field that names the class of a value; empty if it has only one.
    static Optional<String> tagOf(Schema schema) {
        String kind = schema.kind();
        return kind.startsWith(SEVERAL) && !schema.parts().isEmpty()
                ? Optional.of(kind.substring(SEVERAL.length(), kind.indexOf('"', SEVERAL.length())))
                : Optional.empty();
    }

    /// The declared class of a codec's values; null unless it is one of JSON.
    public static @Nullable Class<?> classOf(Codec<?> codec) {
        return codec instanceof JsonCodec<?> json
                ? json.reader().getValueType().getRawClass()
                : null;
    }
}
