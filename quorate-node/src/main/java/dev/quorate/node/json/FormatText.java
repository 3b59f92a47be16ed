package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import dev.quorate.mapping.TypeGraph;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes the annotations of Jackson that decide how a class or field is read, for
/// [ShapeFacts#FORMAT]. All of them count, with all attributes, except those that are listed here
/// as safe.
final class FormatText {
    /// These do not affect reading, or the shape has their effect: names, defaults and type ids.
    private static final Set<String> SAFE =
            Set.of(
                    "JsonAlias",
                    "JsonAutoDetect",
                    "JsonClassDescription",
                    "JsonCreator",
                    "JsonGetter",
                    "JsonIgnore",
                    "JsonInclude",
                    "JsonNaming",
                    "JsonPOJOBuilder",
                    "JsonProperty",
                    "JsonPropertyDescription",
                    "JsonPropertyOrder",
                    "JsonSubTypes",
                    "JsonTypeName");

    private static final Set<String> SAFE_ON_CLASSES = Set.of("JsonIgnoreProperties");

    /// Like [#SAFE], for single attributes.
    private static final Set<String> SAFE_ATTRIBUTES =
            Set.of("JsonDeserialize.builder", "JsonSetter.value");

    /// The effective type id has these.
    private static final Set<String> SAFE_ATTRIBUTES_ON_CLASSES =
            Set.of("JsonTypeInfo.use", "JsonTypeInfo.include", "JsonTypeInfo.property");

    /// Attributes that name a class of values, and no code.
    private static final Set<String> VALUE_CLASSES =
            Set.of("as", "contentAs", "keyAs", "defaultImpl");

    private final SortedSet<String> parts = new TreeSet<>();

    /// The classes that attributes name for values, by attribute.
    final SortedMap<String, Class<?>> valueClasses = new TreeMap<>();

    void add(String part) {
        if (!part.isEmpty()) {
            parts.add(part);
        }
    }

    /// Adds the annotations of a field, with those that Jackson has merged from its other members.
    @SuppressWarnings("deprecation") // there is no other way to list them
    void addMember(@Nullable AnnotatedMember member) {
        if (member != null && member.getAllAnnotations() != null) {
            member.getAllAnnotations()
                    .annotations()
                    .forEach(one -> add(one, /* isOnClass= */ false));
        }
    }

    /// Adds the annotations of a class, its supertypes and their mix-ins.
    void addClass(@Nullable Class<?> type, MapperConfig<?> config) {
        if (type == null) {
            return;
        }
        Stream.of(type, config.findMixInClassFor(type))
                .filter(Objects::nonNull)
                .flatMap(one -> Stream.of(one.getDeclaredAnnotations()))
                .forEach(one -> add(one, /* isOnClass= */ true));
        if (!TypeGraph.isOfJdk(type)) {
            addClass(type.getSuperclass(), config);
            Stream.of(type.getInterfaces()).forEach(one -> addClass(one, config));
        }
    }

    void add(Annotation annotation, boolean isOnClass) {
        Class<? extends Annotation> kind = annotation.annotationType();
        String name = kind.getSimpleName();
        if (kind.isAnnotationPresent(JacksonAnnotationsInside.class)) {
            Stream.of(kind.getDeclaredAnnotations()).forEach(one -> add(one, isOnClass));
        } else if (kind.isAnnotationPresent(JacksonAnnotation.class)
                && !kind.getName().startsWith("tools.jackson.")
                && !SAFE.contains(name)
                && !(isOnClass && SAFE_ON_CLASSES.contains(name))) {
            String attributes = attributesOf(annotation, isOnClass);
            // these do nothing without attributes
            if (!attributes.isEmpty()
                    || !name.matches("Json(Deserialize|Serialize|Setter|Format|TypeInfo)")) {
                add("@" + name + (attributes.isEmpty() ? "" : "(" + attributes + ")"));
            }
        }
    }

    /// Only those that differ from their defaults, since a later Jackson may have further ones.
    private String attributesOf(Annotation annotation, boolean isOnClass) {
        SortedSet<String> all = new TreeSet<>();
        for (Method attribute : annotation.annotationType().getDeclaredMethods()) {
            String name = annotation.annotationType().getSimpleName() + "." + attribute.getName();
            Object value = valueOf(attribute, annotation);
            if (SAFE_ATTRIBUTES.contains(name)
                    || (isOnClass && SAFE_ATTRIBUTES_ON_CLASSES.contains(name))
                    || Objects.deepEquals(value, attribute.getDefaultValue())) {
                continue;
            }
            if (value instanceof Class<?> type && VALUE_CLASSES.contains(attribute.getName())) {
                valueClasses.put(attribute.getName(), type);
                all.add(attribute.getName());
            } else {
                all.add(attribute.getName() + " = " + textOf(value));
            }
        }
        return String.join(", ", all);
    }

    private static Object valueOf(Method attribute, Annotation annotation) {
        try {
            return attribute.invoke(annotation);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalArgumentException(
                    annotation.annotationType() + " cannot be read", failure);
        }
    }

    private String textOf(Object value) {
        return switch (value) {
            case Class<?> code -> codeOf(code);
            case Annotation nested -> "(" + attributesOf(nested, /* isOnClass= */ false) + ")";
            case Object[] values -> Stream.of(values).map(this::textOf).toList().toString();
            case String text -> '"' + text + '"';
            default -> value.toString();
        };
    }

    /// Names a serializer or the like, with the hash of its code.
    static String codeOf(Class<?> type) {
        String name = type.isAnonymousClass() || type.isHidden() ? "a class" : type.getSimpleName();
        return CodeHash.isLibrary(type) ? name : name + " with the code " + CodeHash.of(type);
    }

    @Override
    public String toString() {
        return String.join(" ", parts);
    }
}
