package dev.quorate.typegen;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The oracle: describes an object by reflection, as maps, lists and texts.
final class Fields {
    private Fields() {}

    static List<Field> of(Class<?> type) {
        List<Field> fields =
                Stream.of(type.getDeclaredFields())
                        .filter(one ->
                                !Modifier.isStatic(one.getModifiers())
                                        && !one.getName().contains("$"))
                        .toList();
        fields.forEach(one -> one.setAccessible(true));
        return fields;
    }

    /// Equal for objects that mean the same, also in the two programs of a [ProgramChange].
    static Object describe(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case Optional<?> optional -> describe(optional.orElse(null));
            case Enum<?> constant -> "constant " + original(constant.name());
            case byte[] bytes -> Arrays.toString(bytes);
            case Map<?, ?> map ->
                    map.entrySet().stream()
                            .map(one -> describe(one.getKey()) + " -> " + describe(one.getValue()))
                            .sorted()
                            .toList();
            case Set<?> set ->
                    List.of(
                            "set",
                            set.stream().map(one -> describe(one).toString()).sorted().toList());
            case Collection<?> all -> all.stream().map(Fields::describe).toList();
            case Object plain when plain.getClass().getClassLoader() == null ->
                    plain.getClass().getSimpleName()
                            + " "
                            + (plain instanceof Date date ? date.toInstant() : plain);
            default -> describeFields(value);
        };
    }

    private static Object describeFields(Object value) {
        Map<String, Object> fields =
                new TreeMap<>(Map.of("", original(value.getClass().getSimpleName())));
        for (Field field : of(value.getClass())) {
            try {
                Object content = field.get(value);
                if (!field.getName().equals("added")) {
                    // a field may be widened, while the class of an untyped number counts
                    fields.put(
                            original(field.getName()),
                            field.getType() == int.class
                                    ? describe(((Number) content).longValue())
                                    : describe(content));
                }
            } catch (IllegalAccessException impossible) {
                throw new IllegalStateException(impossible);
            }
        }
        return fields;
    }

    private static String original(String name) {
        return name.replaceFirst("2$", "");
    }
}
