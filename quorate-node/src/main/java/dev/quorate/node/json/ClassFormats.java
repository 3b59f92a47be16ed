package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonKey;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import dev.quorate.mapping.KotlinType;
import dev.quorate.mapping.TypeGraph;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes what decides how one class is read, apart from its fields and subtypes.
final class ClassFormats {
    private final ObjectMapper mapper;
    private final SerializationConfig config;
    private final DeserializationContext readers;

    ClassFormats(ObjectMapper mapper) {
        this.mapper = mapper;
        config = mapper.getSerializationConfig();
        readers =
                ((DefaultDeserializationContext) mapper.getDeserializationContext())
                        .createDummyInstance(mapper.getDeserializationConfig());
    }

    FormatText of(JavaType type) {
        Class<?> raw = type.getRawClass();
        FormatText format = new FormatText();
        format.addClass(raw, config);
        addReader(type, format);
        TypeSerializer ids = idsOf(type);
        if (ids != null && !TypeGraph.isOfJdk(raw) && hasSubtypes(type)) {
            format.add(
                    "the type id as "
                            + ids.getTypeInclusion()
                            + (ids.getPropertyName() == null
                                    ? ""
                                    : " \"" + ids.getPropertyName() + "\""));
        }
        if (type.isContainerType()) {
            boolean isSorted =
                    Stream.of(SortedSet.class, SortedMap.class, PriorityQueue.class)
                            .anyMatch(type::isTypeOrSubTypeOf);
            format.add(isSorted ? "sorted" : "");
            // the JSON names the class of an EnumSet
            format.add(
                    ids != null || (!TypeGraph.isOfJdk(raw) && !raw.isArray())
                            ? raw.getSimpleName()
                            : "");
        } else if (TypeGraph.isOfJdk(raw)) {
            addPlain(raw, format);
        } else {
            addOwnCode(type, format);
            format.add(valueClassCodeOf(raw));
            format.add(SharedNames.of(mapper, type));
        }
        return format;
    }

    /// Whether the values of a type may have other classes.
    private static boolean hasSubtypes(JavaType type) {
        return !type.isFinal() || type.getRawClass().isAnnotationPresent(JsonTypeInfo.class);
    }

    /// Null if the values of a type do not name their class.
    @Nullable TypeSerializer idsOf(JavaType type) {
        try {
            return mapper.getSerializerProviderInstance().findTypeSerializer(type);
        } catch (JsonMappingException _) {
            return null;
        }
    }

    private void addReader(JavaType type, FormatText format) {
        try {
            Class<?> reader = readers.findContextualValueDeserializer(type, null).getClass();
            format.add(CodeHash.isLibrary(reader) ? "" : "read by " + FormatText.codeOf(reader));
            JavaType chosen = readers.getFactory().mapAbstractType(readers.getConfig(), type);
            if (!type.isContainerType() && !chosen.equals(type)) {
                format.valueClasses.put("as", chosen.getRawClass());
            }
        } catch (JsonMappingException | IllegalArgumentException _) {
            // an annotation of its field names the reader
        }
    }

    /// What a `@JsonCreator` makes of a stored constant; empty if it is that constant.
    String misreadingOf(Enum<?> constant, JsonNode stored) {
        try {
            Object read = mapper.treeToValue(stored, constant.getDeclaringClass());
            return constant.equals(read)
                    ? ""
                    : "read as " + (read instanceof Enum<?> other ? other.name() : null);
        } catch (JsonProcessingException | IllegalArgumentException _) {
            return "not read";
        }
    }

    /// What a module of the application has for keys of a type; empty for nothing.
    String keyReaderOf(JavaType type) {
        try {
            Class<?> reader = readers.findKeyDeserializer(type, null).getClass();
            return CodeHash.isLibrary(reader) ? "" : "keys read by " + FormatText.codeOf(reader);
        } catch (JsonMappingException | IllegalArgumentException _) {
            return "";
        }
    }

    /// A module may give one of Jackson's own serializers another pattern, which a sample shows.
    private void addPlain(Class<?> type, FormatText format) {
        Object sample = ClassProbe.plainSample(type);
        if (type.getPackageName().equals("java.time") && sample != null) {
            format.add("such as " + mapper.valueToTree(sample));
        } else if (type.getPackageName().equals("java.sql")) {
            format.add("of java.sql");
        }
    }

    /// The code that converts a value class; empty for none. Kotlin's module finds it itself, under
    /// changed names.
    static String valueClassCodeOf(@Nullable Class<?> type) {
        if (type == null || !KotlinType.isValueClass(type)) {
            return "";
        }
        Set<String> methods = new TreeSet<>();
        for (Method method : type.getDeclaredMethods()) {
            if (Stream.of(JsonCreator.class, JsonValue.class, JsonKey.class)
                    .anyMatch(method::isAnnotationPresent)) {
                methods.add(method.getName());
            }
        }
        return methods.isEmpty()
                ? ""
                : "converted by the code " + CodeHash.of(type, methods::contains);
    }

    /// The methods that turn a whole value into a text or a number, and back.
    private void addOwnCode(JavaType type, FormatText format) {
        BeanDescription bean = mapper.getDeserializationConfig().introspect(type);
        Set<String> methods = new TreeSet<>();
        Stream.of(
                        bean.findJsonValueAccessor(),
                        bean.findJsonKeyAccessor(),
                        bean.findAnySetterAccessor())
                .filter(Objects::nonNull)
                .forEach(member -> {
                    format.addMember(member);
                    methods.add(member.getName());
                });
        // the shape has the stored form of each constant
        if (!methods.isEmpty() && !type.isEnumType()) {
            if (bean.findAnySetterAccessor() == null) {
                methods.add("<init>");
                bean.getFactoryMethods().forEach(one -> methods.add(one.getName()));
            }
            format.add("with the code " + CodeHash.of(type.getRawClass(), methods::contains));
        }
    }
}
