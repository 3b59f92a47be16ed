package dev.quorate.internal.entities;

import dev.quorate.entity.Range;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.types.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A range of encoded keys.
///
/// @param lower inclusive
/// @param upper exclusive; null for the end of the collection
record RowRange<K, V>(
        ReadHandle handle,
        EntityType.Elements formats,
        Bytes lower,
        @Nullable Bytes upper,
        boolean isDescending,
        int count)
        implements Range<K, V> {
    static <K, V> RowRange<K, V> all(ReadHandle handle, EntityType.Elements formats) {
        return new RowRange<>(
                handle, formats, Bytes.EMPTY, null, /* isDescending= */ false, Integer.MAX_VALUE);
    }

    @Override
    public Range<K, V> from(K key) {
        return above(encode(key));
    }

    @Override
    public Range<K, V> after(K key) {
        return above(RowOrder.after(encode(key)));
    }

    @Override
    public Range<K, V> through(K key) {
        return below(RowOrder.after(encode(key)));
    }

    @Override
    public Range<K, V> before(K key) {
        return below(encode(key));
    }

    @Override
    public Range<K, V> withPrefix(Object... components) {
        Bytes prefix = handle.guard.use(() -> EntityFormats.prefixOf(formats, List.of(components)));
        byte[] end = prefix.toByteArray();
        int length = end.length;
        while (length > 0 && ++end[length - 1] == 0) {
            length--;
        }
        RowRange<K, V> from = above(prefix);
        return length == 0 ? from : from.below(Bytes.wrap(Arrays.copyOf(end, length)));
    }

    private Bytes encode(K key) {
        return handle.guard.use(() -> formats.keys().encode(key));
    }

    private RowRange<K, V> above(Bytes bound) {
        return Bytes.compareUnsigned(bound, lower) <= 0
                ? this
                : new RowRange<>(handle, formats, bound, upper, isDescending, count);
    }

    private Range<K, V> below(Bytes bound) {
        return upper != null && Bytes.compareUnsigned(bound, upper) >= 0
                ? this
                : new RowRange<>(handle, formats, lower, bound, isDescending, count);
    }

    @Override
    public Range<K, V> descending() {
        return new RowRange<>(handle, formats, lower, upper, /* isDescending= */ true, count);
    }

    @Override
    public RowRange<K, V> limit(int max) {
        if (max < 0) {
            throw new IllegalArgumentException("a limit must not be negative: " + max);
        }
        return new RowRange<>(handle, formats, lower, upper, isDescending, Math.min(count, max));
    }

    @Override
    public List<Map.Entry<K, V>> entries() {
        return list(row -> Map.entry(formats.keys().<K>decode(row.getKey()), valueOf(row)));
    }

    @Override
    public List<K> keys() {
        return list(row -> formats.keys().<K>decode(row.getKey()));
    }

    @Override
    public List<V> values() {
        return list(row -> valueOf(row));
    }

    private V valueOf(Map.Entry<Bytes, Bytes> row) {
        return handle.decode(formats.declared().name(), row.getKey(), row.getValue());
    }

    private <T> List<T> list(Function<Map.Entry<Bytes, Bytes>, T> decoder) {
        return handle.guard.use(() -> {
            List<Map.Entry<Bytes, Bytes>> found = handle.scan(this);
            return handle.guard.load(() -> found.stream().map(decoder).toList());
        });
    }
}
