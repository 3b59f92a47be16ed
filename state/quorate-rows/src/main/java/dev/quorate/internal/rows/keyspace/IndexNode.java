package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node of a [RankIndex]. It has two rows, because most writes change only its counts.
final class IndexNode {
    /// In place of the number of a child: the part is a bucket of elements.
    static final long BUCKET = 0;

    final long number;
    final List<Part> parts;

    // which rows must be written
    boolean hasNewCounts;
    boolean hasNewShape;

    /// The names from `from` to the next part. The first part begins where its node does, whatever
    /// its `from` is.
    static final class Part {
        final Bytes from;
        final long child;
        long count;

        /// The child, once it was read.
        @Nullable IndexNode node;

        /// Whether this is a bucket that should be divided.
        boolean isDue;

        Part(Bytes from, long child, long count) {
            this.from = from;
            this.child = child;
            this.count = count;
        }

        boolean isBucket() {
            return child == BUCKET;
        }
    }

    IndexNode(long number, List<Part> parts) {
        this.number = number;
        this.parts = new ArrayList<>(parts);
    }

    static IndexNode decode(long number, Bytes shapeRow, Bytes countsRow) {
        IndexNode node = new IndexNode(number, List.of());
        BytesReader shape = new BytesReader(shapeRow);
        BytesReader counts = new BytesReader(countsRow);
        while (shape.hasMore()) {
            node.parts.add(new Part(shape.bytes(), shape.i64(), counts.i64()));
        }
        counts.end();
        return node;
    }

    static Bytes shapeName(long number) {
        return name(number, 0);
    }

    static Bytes countsName(long number) {
        return name(number, 1);
    }

    private static Bytes name(long number, int row) {
        return Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES + 1).putLong(number).put((byte) row).array());
    }

    Bytes shape() {
        BytesWriter out = new BytesWriter();
        parts.forEach(part -> out.bytes(part.from).i64(part.child));
        return out.finish();
    }

    Bytes counts() {
        BytesWriter out = new BytesWriter();
        parts.forEach(part -> out.i64(part.count));
        return out.finish();
    }

    /// The position of the part to which a name belongs.
    int find(Bytes name) {
        int low = 0;
        int high = parts.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (Bytes.compareUnsigned(parts.get(middle).from, name) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// The part by which a parent refers to this node.
    Part asPart(Bytes from) {
        Part part = new Part(from, number, parts.stream().mapToLong(one -> one.count).sum());
        part.node = this;
        return part;
    }

    void reshaped() {
        hasNewShape = true;
        hasNewCounts = true;
    }
}
