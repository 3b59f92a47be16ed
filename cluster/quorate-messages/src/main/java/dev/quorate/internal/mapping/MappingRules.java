package dev.quorate.internal.mapping;

import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Where the JSON of Quorate differs from Jackson's defaults.
public final class MappingRules {
    /// The property that names the class of a value of a sealed type.
    public static final String TYPE_PROPERTY = "type";

    private static final Pattern JACKSON_2_ANNOTATION =
            Pattern.compile("Lcom/fasterxml/jackson/databind/annotation/(\\w+);");

    /// Empty for a class that needs nothing of Jackson 2.
    private static final ClassValue<String> JACKSON_2_PARTS =
            new ClassValue<>() {
                @Override
                protected String computeValue(Class<?> type) {
                    return jackson2PartOf(type);
                }
            };

    private MappingRules() {}

    /// Whether values of a type are written with [#TYPE_PROPERTY]. Some sealed classes of the JDK
    /// are plain values, whose subclasses are hidden.
    public static boolean isHierarchy(Class<?> type) {
        return type.isSealed()
                && type != ZoneId.class
                && type != InetAddress.class
                && type != ByteBuffer.class;
    }

    /// Whether [#fieldsWithoutGetter] can find any in a class.
    public static boolean mayHideFields(Class<?> type) {
        return !type.isRecord()
                && !Enum.class.isAssignableFrom(type)
                && !TypeGraph.fieldsOf(type).isEmpty();
    }

    /// The private fields that are written although Jackson finds no getter for them, because a
    /// constructor, setter or builder takes them. Jackson misses the getter of `eTag`, for example.
    ///
    /// @param read the Java names of the properties that a constructor or setter takes
    /// @param written the Java names of those that have a getter
    /// @param builder null if the class has none
    public static Set<String> fieldsWithoutGetter(
            Class<?> type, Set<String> read, Set<String> written, @Nullable Class<?> builder) {
        Set<String> names = new HashSet<>();
        for (Field field : TypeGraph.fieldsOf(type)) {
            String name = field.getName();
            if (!written.contains(name) && (read.contains(name) || takes(builder, name))) {
                names.add(name);
            }
        }
        return names;
    }

    private static boolean takes(@Nullable Class<?> builder, String name) {
        return builder != null
                && Stream.of(builder.getDeclaredMethods())
                        .anyMatch(
                                one -> one.getParameterCount() == 1 && one.getName().equals(name));
    }

    /// Whether a getter must not be written beside one of these fields. Jackson would read it by
    /// adding to the collection that it returns, which then has each element twice.
    ///
    /// @param fields from [#fieldsWithoutGetter]
    public static boolean repeatsField(
            Method getter, Set<String> fields, @Nullable Class<?> builder) {
        String name = getter.getName();
        Class<?> type = getter.getReturnType();
        return builder == null
                && (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type))
                && fields.stream().anyMatch(one -> name.equalsIgnoreCase("get" + one))
                && TypeGraph.declared(getter.getDeclaringClass(), "s" + name.substring(1), type)
                        .isEmpty();
    }

    /// The static field with the instance of a Kotlin `object` or `companion object`, which is read
    /// as that instance. Null for other classes, and for an object that inherits a mutable field,
    /// whose stored value needs an instance of its own.
    public static @Nullable Field singletonField(Class<?> type) {
        if (!TypeGraph.isKotlin(type)
                || !Modifier.isFinal(type.getModifiers())
                || Stream.of(type.getDeclaredConstructors())
                        .filter(one -> !one.isSynthetic())
                        .anyMatch(one ->
                                one.getParameterCount() > 0
                                        || !Modifier.isPrivate(one.getModifiers()))
                || TypeGraph.fieldsOf(type).stream()
                        .anyMatch(one ->
                                one.getDeclaringClass() == type
                                        || !Modifier.isFinal(one.getModifiers()))) {
            return null;
        }
        Field own = constantIn(type, "INSTANCE", type);
        Class<?> outer = type.getDeclaringClass();
        return own != null || outer == null ? own : constantIn(outer, type.getSimpleName(), type);
    }

    private static @Nullable Field constantIn(Class<?> owner, String name, Class<?> type) {
        return Stream.of(owner.getDeclaredFields())
                .filter(one -> one.getName().equals(name) && one.getType() == type)
                .filter(one ->
                        Modifier.isStatic(one.getModifiers())
                                && Modifier.isFinal(one.getModifiers()))
                .findFirst()
                .orElse(null);
    }

    /// The value of a [#singletonField] that Jackson has made accessible.
    public static Object singletonIn(Field field) {
        try {
            return field.get(null);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Whether a property of a singleton is read. Without a setter it is a constant, which JSON
    /// must not overwrite.
    public static boolean isReadIntoSingleton(Member mutator) {
        return mutator instanceof Method setter && setter.getParameterCount() == 1;
    }

    /// How the keys of a map are written.
    public enum KeyForm {
        /// As Jackson writes them: strings, numbers, enums, times, and what annotations define.
        STANDARD,
        /// As the key's own JSON.
        JSON,
        /// As the result of `toString`, if the class reads that back as the same key; else as JSON.
        TEXT_OR_JSON
    }

    /// The form for keys of a class.
    ///
    /// @param isAnnotated whether `@JsonValue` or `@JsonKey` chooses a text
    /// @param readsText whether a constructor or factory takes one string
    public static KeyForm keyForm(Class<?> type, boolean isAnnotated, boolean readsText) {
        if (Collection.class.isAssignableFrom(type)) {
            return KeyForm.JSON;
        }
        if (type.isEnum()
                || type.isArray()
                || TypeGraph.isOfJdk(type)
                || (isAnnotated && readsText)) {
            return KeyForm.STANDARD;
        }
        return readsText && hasOwnToString(type) ? KeyForm.TEXT_OR_JSON : KeyForm.JSON;
    }

    private static boolean hasOwnToString(Class<?> type) {
        // the one that the compiler generates for a record is final
        return TypeGraph.declared(type, "toString")
                .filter(method -> !(type.isRecord() && Modifier.isFinal(method.getModifiers())))
                .isPresent();
    }

    /// Whether the name of a property is the JSON of a key, and not a text for its constructor.
    ///
    /// @param keys how the class of the keys is mapped
    public static boolean isJsonKey(String name, KeyForm form, MappedClass keys) {
        return form == KeyForm.TEXT_OR_JSON
                ? keys.written().stream().anyMatch(one -> name.startsWith("{\"" + one + "\":"))
                : name.startsWith("{") || name.startsWith("[");
    }

    /// Refuses a type whose classes need Jackson 2. Version 3 would ignore their annotations, and
    /// write other JSON.
    ///
    /// @throws IllegalArgumentException with the remedy
    public static void requireJackson3(Type type) {
        for (Class<?> one : TypeGraph.classesOf(type)) {
            String part = JACKSON_2_PARTS.get(one);
            if (!part.isEmpty()) {
                throw new IllegalArgumentException(
                        "%s uses %s of Jackson 2, which Jackson 3 ignores: replace the import com.fasterxml.jackson.databind with tools.jackson.databind"
                                .formatted(one.getName(), part));
            }
        }
    }

    /// Reads the class file, since reflection omits annotations whose jar is missing. Libraries for
    /// both versions have each annotation twice.
    private static String jackson2PartOf(Class<?> type) {
        if (type.getName().startsWith("com.fasterxml.jackson.databind.")) {
            return "a class";
        }
        String file = new String(TypeGraph.classFileOf(type), StandardCharsets.ISO_8859_1);
        return JACKSON_2_ANNOTATION
                .matcher(file)
                .results()
                .map(found -> found.group(1))
                .filter(name -> !file.contains("Ltools/jackson/databind/annotation/" + name + ";"))
                .map(name -> "@" + name)
                .findFirst()
                .orElse("");
    }
}
