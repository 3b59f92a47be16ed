package dev.quorate.entity;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Consecutive elements of a [Sorted] collection. Immutable; valid as long as its [EntityView].
///
/// The bounds refer to the ascending order of keys, also in a [#descending] range.
///
/// @param <K> keys
/// @param <V> values
public interface Range<K, V> {
    /// Only this key and greater ones.
    Range<K, V> from(K key);

    /// Only greater keys.
    Range<K, V> after(K key);

    /// Only this key and smaller ones.
    Range<K, V> through(K key);

    /// Only smaller keys.
    Range<K, V> before(K key);

    /// Only the keys, which must be records, whose first components have these values.
    ///
    /// @throws EntityException if the key has no such components
    Range<K, V> withPrefix(Object... components);

    /// From the greatest key to the smallest.
    Range<K, V> descending();

    /// Only the first elements; no others are read.
    Range<K, V> limit(int count);

    /// Reads the elements. The collection may be changed while the list is used.
    List<Map.Entry<K, V>> entries();

    /// Reads their keys.
    List<K> keys();

    /// Reads their values.
    List<V> values();

    /// Reads the first element.
    default Optional<Map.Entry<K, V>> first() {
        return limit(1).entries().stream().findFirst();
    }
}
