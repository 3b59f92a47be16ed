package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.keyspace.IndexNode.Part;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds elements of a hash, set or sorted set by position: a B-tree whose leaves count the names
/// in consecutive ranges, the buckets (ADR 52). A collection without index rows is one bucket.
///
/// An instance serves one command, and reads nodes when they are needed.
public final class RankIndex {
    /// Collections up to this size have no index.
    static final int UNINDEXED_MAX = 32;

    /// Name of the row that exists if the index does.
    static final Bytes HEAD = Bytes.EMPTY;

    private final Function<Bytes, @Nullable Bytes> rows;
    private final boolean exists;

    /// Refers to the root, or is the only bucket.
    Part top;

    /// The last number that was given to a node.
    long lastNumber;

    /// Whether the last bucket has elements from before the index, and is still to be divided.
    boolean hasBacklog;

    /// A range of names.
    ///
    /// @param to exclusive; null for the last bucket
    /// @param before number of elements in earlier buckets
    public record Bucket(Bytes from, @Nullable Bytes to, long before, long count) {}

    /// Opens the index of a collection.
    ///
    /// @param rows reads a row under [Cell#index]
    public RankIndex(Cell cell, Function<Bytes, @Nullable Bytes> rows) {
        this.rows = rows;
        Bytes head = cell.mayHaveIndex() ? rows.apply(HEAD) : null;
        exists = head != null;
        long root = IndexNode.BUCKET;
        if (head != null) {
            BytesReader in = new BytesReader(head);
            root = in.i64();
            lastNumber = in.i64();
            hasBacklog = in.u8() == 1;
        }
        top = new Part(Bytes.EMPTY, root, cell.fields());
    }

    /// Opens the index of a key. Looking for it takes no steps: `COPY` of version 3 does so, too.
    public static RankIndex of(Keyspace keys, Bytes key, Cell cell) {
        return new RankIndex(
                cell,
                name -> {
                    Bytes row = keys.elements().uncountedField(key, cell.index(), name);
                    keys.work().bytes(row == null ? 0 : row.length());
                    return row;
                });
    }

    /// Whether the index has rows.
    public boolean exists() {
        return exists;
    }

    /// Whether the index exists and has divided all elements.
    public boolean isComplete() {
        return exists && !hasBacklog;
    }

    /// The bucket to which a name belongs, whether or not there is such an element.
    public Bucket bucketOf(Bytes name) {
        return descend((node, _) -> node.find(name));
    }

    /// The bucket with the element at a position, counted from 0.
    public Bucket bucketAt(long position) {
        return descend((node, before) -> {
            int at = 0;
            long end = before + node.parts.getFirst().count;
            while (end <= position) {
                end += node.parts.get(++at).count;
            }
            return at;
        });
    }

    private interface Choice {
        /// Returns the position of a part.
        ///
        /// @param before number of elements before the node
        int part(IndexNode node, long before);
    }

    private Bucket descend(Choice choice) {
        Bytes from = Bytes.EMPTY;
        Bytes to = null;
        long before = 0;
        Part part = top;
        while (!part.isBucket()) {
            IndexNode node = child(part);
            List<Part> parts = node.parts;
            int at = choice.part(node, before);
            for (int i = 0; i < at; i++) {
                before += parts.get(i).count;
            }
            part = parts.get(at);
            from = at == 0 ? from : part.from;
            to = at + 1 == parts.size() ? to : parts.get(at + 1).from;
        }
        return new Bucket(from, to, before, part.count);
    }

    IndexNode child(Part part) {
        IndexNode node = part.node;
        if (node == null) {
            Bytes shape = rows.apply(IndexNode.shapeName(part.child));
            Bytes counts = rows.apply(IndexNode.countsName(part.child));
            if (shape == null || counts == null) {
                throw new IllegalStateException("a rank index lacks its node " + part.child);
            }
            node = IndexNode.decode(part.child, shape, counts);
            part.node = node;
        }
        return node;
    }

    Bytes head() {
        return new BytesWriter().i64(top.child).i64(lastNumber).u8(hasBacklog ? 1 : 0).finish();
    }
}
