package dev.quorate.internal.json;

import dev.quorate.internal.mapping.TypeGraph;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.util.ClassUtil;

/// Digests of the Java fields of a decoded value, by their paths (rule V4). Two programs read a
/// value alike if the digests that both have are equal.
///
/// A number has the same digest in every class, a null equals an empty collection, and sets and
/// maps have no order. The name of each digest ends with a mark of what it covers, so a field whose
/// kind changes is left to the [ReadBack].
public final class FieldDigests {
    private static final int DEPTH_MAX = 48;

    /// A value with more parts has no digests. A field may lead to a whole library's objects.
    private static final int PARTS_MAX = 20_000;

    /// Of a type with more constants or classes, only those that occur have a digest.
    private static final int VARIANTS_MAX = 32;

    private static final String LEAF = "\0=";
    private static final String PRESENT = "\0{";
    private static final String VARIANT = "\0(";

    private final SortedMap<String, Long> digests = new TreeMap<>();
    private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());

    private int parts;

    private FieldDigests() {}

    /// The digests of a value.
    ///
    /// @param path of the whole value, such as `value`
    public static SortedMap<String, Long> of(String path, @Nullable Object value) {
        FieldDigests all = new FieldDigests();
        all.add(path, /* position= */ 1, value);
        return all.parts > PARTS_MAX ? new TreeMap<>() : all.digests;
    }

    /// The path in the name of a digest.
    public static String pathOf(String name) {
        return name.substring(0, name.indexOf('\0'));
    }

    private void put(String name, long position, long content) {
        digests.merge(name, content == 0 ? 0 : Hash64.of(position, content), Long::sum);
    }

    private void putText(String path, long position, String text) {
        put(path + LEAF, position, Hash64.of(Bytes.utf8(text)) | 1);
    }

    @SuppressWarnings("JavaUtilDate") // applications have it
    private void add(String path, long position, @Nullable Object value) {
        if (++parts > PARTS_MAX) {
            return;
        }
        switch (value) {
            case null -> {
                put(path + LEAF, position, 0);
                put(path + PRESENT, position, 0);
            }
            case Optional<?> optional -> add(path, position, optional.orElse(null));
            case String text -> putText(path, position, text);
            case Enum<?> constant ->
                    addVariant(
                            path,
                            position,
                            constant.name(),
                            Stream.of(constant.getDeclaringClass().getEnumConstants())
                                    .map(one -> ((Enum<?>) one).name())
                                    .toList());
            case Date date -> putText(path, position, Long.toString(date.getTime()));
            case byte[] bytes -> put(path + LEAF, position, Hash64.of(Bytes.wrap(bytes)) | 1);
            case JsonNode tree -> putText(path, position, tree.toString());
            case Number number when TypeGraph.isOfJdk(number.getClass()) ->
                    putText(
                            path,
                            position,
                            Double.isFinite(number.doubleValue())
                                    ? new BigDecimal(number.toString())
                                            .stripTrailingZeros()
                                            .toString()
                                    : number.toString());
            default -> {
                if (enclosing.size() < DEPTH_MAX && enclosing.add(value)) {
                    addParts(path, position, value);
                    enclosing.remove(value);
                }
            }
        }
    }

    private void addParts(String path, long position, Object value) {
        Class<?> type = value.getClass();
        if (value instanceof Map<?, ?> map) {
            put(path + PRESENT, position, map.size());
            map.forEach((key, content) -> {
                add(path + "[key]", position, key);
                add(path + "[]", position, content);
            });
        } else if (value instanceof Collection<?> elements) {
            put(path + PRESENT, position, elements.size());
            long index = 0;
            for (Object element : elements) {
                add(
                        path + "[]",
                        elements instanceof List ? Hash64.of(position, ++index) : position,
                        element);
            }
        } else if (type.isArray()) {
            addParts(
                    path,
                    position,
                    IntStream.range(0, Array.getLength(value))
                            .mapToObj(i -> Array.get(value, i))
                            .toList());
        } else if (!TypeGraph.isOfJdk(type)) {
            addFields(path, position, value);
        } else if (TypeGraph.declared(type, "equals", Object.class).isPresent()) {
            putText(path, position, value.toString());
        }
    }

    private void addFields(String path, long position, Object value) {
        Class<?> type = value.getClass();
        put(path + PRESENT, position, 1);
        List<String> siblings =
                Stream.concat(
                                Stream.ofNullable(type.getSuperclass()),
                                Stream.of(type.getInterfaces()))
                        .filter(Class::isSealed)
                        .flatMap(parent -> Stream.of(parent.getPermittedSubclasses()))
                        .map(Class::getSimpleName)
                        .toList();
        if (!siblings.isEmpty()) {
            addVariant(path, position, type.getSimpleName(), siblings);
        }
        for (Field field : TypeGraph.fieldsOf(type)) {
            try {
                ClassUtil.checkAndFixAccess(field, /* evenIfAlreadyPublic= */ true);
                add(path + "." + field.getName(), position, field.get(value));
            } catch (IllegalArgumentException | IllegalAccessException _) {
                // its module is closed, so only its JSON is compared
            }
        }
    }

    /// A variant that is renamed in Java has another digest's name, and two that swap their stored
    /// names differ.
    private void addVariant(String path, long position, String own, List<String> all) {
        put(path + VARIANT + own, position, 1);
        if (all.size() <= VARIANTS_MAX) {
            all.forEach(other -> put(path + VARIANT + other, position, 0));
        }
    }
}
