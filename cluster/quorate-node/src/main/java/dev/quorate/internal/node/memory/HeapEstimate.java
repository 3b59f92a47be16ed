package dev.quorate.internal.node.memory;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.quorate.types.Bytes;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/// Estimates the heap that a state occupies once it is loaded, from typical sizes with compressed
/// references. A shared text counts at each use, because a load makes copies of it.
final class HeapEstimate {
    private static final int HEADER_BYTES = 16;
    private static final int MAP_ENTRY_BYTES = 40;
    private static final int COLLECTION_BYTES = 48;

    private static final int WRAPPER_BYTES = 32;

    private static final int DEPTH_MAX = 200;

    private record Layout(long bytes, List<Field> references, boolean mayRecur) {}

    private static final ClassValue<Layout> LAYOUTS =
            new ClassValue<>() {
                @Override
                protected Layout computeValue(Class<?> type) {
                    return layoutOf(type);
                }
            };

    // objects that may be part of a cycle
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    private HeapEstimate() {}

    static long of(@Nullable Object state) {
        return new HeapEstimate().sizeOf(state, 0);
    }

    private long sizeOf(@Nullable Object value, int depth) {
        if (value instanceof String text) {
            // one character beyond Latin-1 doubles all; the middle one is a cheap sample
            boolean isWide = !text.isEmpty() && text.charAt(text.length() / 2) > 0xFF;
            return 44 + (isWide ? 2L : 1L) * text.length();
        }
        if (value == null
                || value instanceof Enum
                || value instanceof Boolean
                || depth > DEPTH_MAX) {
            return 0;
        }
        if (value instanceof Long || value instanceof Integer) {
            long number = ((Number) value).longValue();
            return number == (byte) number ? 0 : value instanceof Long ? 24 : HEADER_BYTES;
        }
        return sizeOfParts(value, depth + 1);
    }

    private long sizeOfParts(Object value, int depth) {
        return switch (value) {
            case Map<?, ?> map -> {
                long bytes = COLLECTION_BYTES;
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    bytes +=
                            MAP_ENTRY_BYTES
                                    + sizeOf(entry.getKey(), depth)
                                    + sizeOf(entry.getValue(), depth);
                }
                yield bytes;
            }
            case Collection<?> elements -> {
                int slotBytes =
                        elements instanceof Set
                                ? MAP_ENTRY_BYTES
                                : elements instanceof LinkedList ? 24 : 5;
                long bytes = COLLECTION_BYTES;
                for (Object element : elements) {
                    bytes += slotBytes + sizeOf(element, depth);
                }
                yield bytes;
            }
            case Object[] elements -> sizeOfParts(Arrays.asList(elements), depth);
            case Optional<?> optional -> HEADER_BYTES + sizeOf(optional.orElse(null), depth);
            case CharSequence text -> COLLECTION_BYTES + (long) text.length();
            case Bytes bytes -> WRAPPER_BYTES + (long) bytes.length();
            case ByteBuffer buffer -> COLLECTION_BYTES + (long) buffer.capacity();
            case BitSet bits -> WRAPPER_BYTES + bits.size() / 8L;
            case BigInteger number -> COLLECTION_BYTES + number.bitLength() / 8L;
            default ->
                    value.getClass().isArray()
                            ? HEADER_BYTES
                                    + Array.getLength(value)
                                            * widthOf(value.getClass().componentType())
                            : sizeOfFields(value, depth);
        };
    }

    private long sizeOfFields(Object value, int depth) {
        Layout layout = LAYOUTS.get(value.getClass());
        if (layout.mayRecur() && !seen.add(value)) {
            return 0;
        }
        long bytes = layout.bytes();
        try {
            for (Field field : layout.references()) {
                bytes += sizeOf(field.get(value), depth);
            }
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
        return bytes;
    }

    private static Layout layoutOf(Class<?> type) {
        long bytes = HEADER_BYTES;
        List<Field> references = new ArrayList<>();
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            for (Field field : level.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) {
                    continue;
                }
                bytes += widthOf(field.getType());
                boolean isSaved =
                        !Modifier.isTransient(field.getModifiers())
                                && !field.isSynthetic()
                                && !field.isAnnotationPresent(JsonIgnore.class);
                if (isSaved && !field.getType().isPrimitive()) {
                    if (isAccessible(field)) {
                        references.add(field);
                    } else {
                        bytes += HEADER_BYTES;
                    }
                }
            }
        }
        return new Layout(
                bytes,
                references,
                references.stream().anyMatch(field -> !isLeaf(field.getGenericType())));
    }

    /// Whether a type consists only of texts, numbers and the like, and collections of them.
    private static boolean isLeaf(Type type) {
        if (type instanceof ParameterizedType generic) {
            return ((Class<?>) generic.getRawType()).getClassLoader() == null
                    && Arrays.stream(generic.getActualTypeArguments())
                            .allMatch(HeapEstimate::isLeaf);
        }
        return type instanceof Class<?> raw
                && (raw.isEnum()
                        || (raw.getClassLoader() == null
                                && raw != Object.class
                                && raw != Object[].class
                                && raw.getTypeParameters().length == 0));
    }

    /// A named module opens its types to Jackson, and not to Quorate.
    private static boolean isAccessible(Field field) {
        try {
            ClassUtil.checkAndFixAccess(field, /* evenIfAlreadyPublic= */ true);
            return true;
        } catch (RuntimeException _) {
            return false;
        }
    }

    private static long widthOf(Class<?> type) {
        if (type == long.class || type == double.class) {
            return 8;
        }
        return type == byte.class || type == boolean.class
                ? 1
                : type == char.class || type == short.class ? 2 : 4;
    }
}
