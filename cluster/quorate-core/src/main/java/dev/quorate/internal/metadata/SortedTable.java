package dev.quorate.internal.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map. Copies share almost everything: a change costs O(log n) time and
/// memory.
///
/// A balanced binary tree (AVL): the heights of two siblings differ by at most 1.
///
/// @param <K> keys
/// @param <V> values
public final class SortedTable<K extends Comparable<K>, V> {
    private static final SortedTable<?, ?> EMPTY = new SortedTable<>(null);

    private final @Nullable Node<K, V> root;

    private record Node<K, V>(
            K key,
            V value,
            @Nullable Node<K, V> left,
            @Nullable Node<K, V> right,
            int height,
            int size) {}

    private SortedTable(@Nullable Node<K, V> root) {
        this.root = root;
    }

    @SuppressWarnings("unchecked") // it contains nothing
    public static <K extends Comparable<K>, V> SortedTable<K, V> empty() {
        return (SortedTable<K, V>) EMPTY;
    }

    public int size() {
        return size(root);
    }

    public @Nullable V get(K key) {
        Node<K, V> node = find(key);
        return node == null ? null : node.value;
    }

    /// The value of the lowest key from `first` on; null if there is none.
    @Nullable V ceiling(K first) {
        V found = null;
        for (Node<K, V> at = root; at != null; ) {
            boolean isInside = first.compareTo(at.key) <= 0;
            found = isInside ? at.value : found;
            at = isInside ? at.left : at.right;
        }
        return found;
    }

    /// Reports the values that only one of two tables has. Skips shared subtrees.
    public void compare(SortedTable<K, V> other, Consumer<V> differing) {
        other.reportMissing(root, differing);
        reportMissing(other.root, differing);
    }

    @SuppressWarnings("ReferenceEquality")
    private void reportMissing(@Nullable Node<K, V> foreign, Consumer<V> missing) {
        Node<K, V> own = foreign == null ? null : find(foreign.key);
        if (foreign != null && own != foreign) {
            if (own == null || !own.value.equals(foreign.value)) {
                missing.accept(foreign.value);
            }
            reportMissing(foreign.left, missing);
            reportMissing(foreign.right, missing);
        }
    }

    private @Nullable Node<K, V> find(K key) {
        Node<K, V> at = root;
        while (at != null) {
            int order = key.compareTo(at.key);
            if (order == 0) {
                return at;
            }
            at = order < 0 ? at.left : at.right;
        }
        return null;
    }

    /// A copy with the value added or replaced.
    public SortedTable<K, V> with(K key, V value) {
        return new SortedTable<>(put(root, key, value));
    }

    /// A copy without the key.
    public SortedTable<K, V> without(K key) {
        return get(key) == null ? this : new SortedTable<>(remove(root, key));
    }

    /// A copy without the values that match.
    public SortedTable<K, V> withoutAll(Predicate<V> gone) {
        SortedTable<K, V> next = this;
        for (Node<K, V> node : nodes()) {
            next = gone.test(node.value) ? next.without(node.key) : next;
        }
        return next;
    }

    /// All values, by ascending key.
    public List<V> values() {
        return nodes().stream().map(Node::value).toList();
    }

    /// The values from `first` on, by ascending key, as long as they match.
    public List<V> valuesFrom(K first, Predicate<V> matches) {
        List<V> found = new ArrayList<>();
        collect(root, first, matches, found);
        return found;
    }

    /// @return false if a value did not match
    private static <K extends Comparable<K>, V> boolean collect(
            @Nullable Node<K, V> node, K first, Predicate<V> matches, List<V> found) {
        if (node == null) {
            return true;
        }
        boolean isInside = first.compareTo(node.key) <= 0;
        if (!isInside) {
            return collect(node.right, first, matches, found);
        }
        if (!collect(node.left, first, matches, found) || !matches.test(node.value)) {
            return false;
        }
        found.add(node.value);
        return collect(node.right, first, matches, found);
    }

    private List<Node<K, V>> nodes() {
        List<Node<K, V>> all = new ArrayList<>(size());
        visit(root, all::add);
        return all;
    }

    private static <K, V> void visit(@Nullable Node<K, V> node, Consumer<Node<K, V>> visitor) {
        if (node != null) {
            visit(node.left, visitor);
            visitor.accept(node);
            visit(node.right, visitor);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof SortedTable<?, ?> that && same(root, that.root));
    }

    /// Skips shared subtrees, so that a copy with one replaced value is compared in O(log n).
    @SuppressWarnings("ReferenceEquality")
    private static boolean same(@Nullable Node<?, ?> one, @Nullable Node<?, ?> other) {
        if (one == other || one == null || other == null || one.size != other.size) {
            return one == other;
        }
        if (size(one.left) == size(other.left)) {
            return one.value.equals(other.value)
                    && same(one.left, other.left)
                    && same(one.right, other.right);
        }
        return valuesOf(one).equals(valuesOf(other));
    }

    private static List<Object> valuesOf(Node<?, ?> tree) {
        List<Object> all = new ArrayList<>(tree.size);
        visit(tree, node -> all.add(node.value));
        return all;
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    // ---- the tree ------------------------------------------------------------------------------

    private static <K extends Comparable<K>, V> Node<K, V> put(
            @Nullable Node<K, V> node, K key, V value) {
        if (node == null) {
            return node(key, value, null, null);
        }
        int order = key.compareTo(node.key);
        if (order == 0) {
            return node(key, value, node.left, node.right);
        }
        return order < 0
                ? balanced(node.key, node.value, put(node.left, key, value), node.right)
                : balanced(node.key, node.value, node.left, put(node.right, key, value));
    }

    private static <K extends Comparable<K>, V> @Nullable Node<K, V> remove(
            @Nullable Node<K, V> node, K key) {
        if (node == null) {
            return null;
        }
        int order = key.compareTo(node.key);
        if (order < 0) {
            return balanced(node.key, node.value, remove(node.left, key), node.right);
        }
        if (order > 0) {
            return balanced(node.key, node.value, node.left, remove(node.right, key));
        }
        if (node.left == null || node.right == null) {
            return node.left == null ? node.right : node.left;
        }
        Node<K, V> next = node.right;
        while (next.left != null) {
            next = next.left;
        }
        return balanced(next.key, next.value, node.left, remove(node.right, next.key));
    }

    /// A node whose subtrees may differ in height by 2, after one change.
    private static <K, V> Node<K, V> balanced(
            K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        int lean = height(left) - height(right);
        if (left != null && lean > 1) {
            if (left.right != null && height(left.right) > height(left.left)) {
                Node<K, V> middle = left.right;
                return node(
                        middle.key,
                        middle.value,
                        node(left.key, left.value, left.left, middle.left),
                        node(key, value, middle.right, right));
            }
            return node(left.key, left.value, left.left, node(key, value, left.right, right));
        }
        if (right != null && lean < -1) {
            if (right.left != null && height(right.left) > height(right.right)) {
                Node<K, V> middle = right.left;
                return node(
                        middle.key,
                        middle.value,
                        node(key, value, left, middle.left),
                        node(right.key, right.value, middle.right, right.right));
            }
            return node(right.key, right.value, node(key, value, left, right.left), right.right);
        }
        return node(key, value, left, right);
    }

    private static <K, V> Node<K, V> node(
            K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        return new Node<>(
                key,
                value,
                left,
                right,
                1 + Math.max(height(left), height(right)),
                1 + size(left) + size(right));
    }

    private static int height(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.height;
    }

    private static int size(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }
}
