package dev.quorate.internal.rows.transfer;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RankIndex;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The reply to a [RowQuery]: a [Header] if it names a key, then any number of [Span]s.
public final class RowReplies {
    /// Collections up to this size come with their key.
    private static final int SMALL = 32;

    /// Elements at each end of a larger list that come with its key.
    private static final int LIST_END = 4;

    private static final int ELEMENT_BYTES = 8 << 10;
    private static final int PAGE_BYTES = 512 << 10;

    /// A key.
    ///
    /// @param row empty if there is none
    /// @param missingBytes length of a string that did not fit, and is empty in the row
    /// @param version see [Keyspace#version]
    /// @param isLive whether the key exists and has not expired
    public record Header(Bytes row, int missingBytes, long version, boolean isLive) {
        /// Reads a header.
        public static Header read(BytesReader in) {
            return new Header(in.bytes(), in.i32(), in.i64(), in.u8() == 1);
        }

        /// Whether the key is a [Cell#PAGED_STRING].
        public boolean isPaged() {
            return !row.isEmpty() && row.at(0) == Cell.PAGED_STRING;
        }

        /// Length of a string whose bytes are not in the row; otherwise 0.
        public int stringBytes() {
            return isPaged() ? Cell.decode(row).length() : missingBytes;
        }
    }

    /// All elements from `from` inclusive to `to` exclusive. Rows are named by their suffixes.
    public record Span(Bytes from, Bytes to, List<Bytes> rowsAndValues) {
        /// Reads a span.
        public static Span read(BytesReader in) {
            return new Span(in.bytes(), in.bytes(), in.list());
        }
    }

    private final Engine engine;
    private final Rows rows;
    private final BytesWriter out = new BytesWriter();
    private int leftBytes = PAGE_BYTES;

    private RowReplies(Engine engine, Rows rows) {
        this.engine = engine;
        this.rows = rows;
    }

    /// Executes a query on the written rows of a group.
    public static Bytes answer(RowQuery query, Engine engine, Keyspace keys, long micros) {
        RowReplies reply = new RowReplies(engine, keys.rows());
        switch (query) {
            case RowQuery.Key key ->
                    reply.key(key, keys.version(key.key()), keys.timeOf(key.key(), micros));
            case RowQuery.Page page -> reply.page(page);
            case RowQuery.Head head -> {
                return Objects.requireNonNullElse(
                        engine.get(keys.rows().entity(head.name())), Bytes.EMPTY);
            }
        }
        return reply.out.finish();
    }

    private void key(RowQuery.Key query, long version, long micros) {
        Bytes row = engine.get(rows.data(query.key()));
        Cell cell = row == null ? null : Cell.decode(row);
        if (cell != null && !cell.isCollection() && cell.value().length() > query.bytesMax()) {
            out.bytes(new Cell(Bytes.EMPTY, cell.expiryMicros()).encode())
                    .i32(cell.value().length());
        } else {
            out.bytes(row == null ? Bytes.EMPTY : row).i32(0);
        }
        out.i64(version).u8(cell != null && cell.liveAt(micros) ? 1 : 0);
        if (cell != null && cell.isPaged()) {
            if (cell.length() <= query.bytesMax()) {
                leftBytes = Integer.MAX_VALUE;
                all(query.slot() / KeySlot.PER_VSHARD, cell);
            }
        } else if (cell != null && cell.isCollection() && cell.kind() != Cell.STREAM) {
            // a stream is mostly appended to, which needs none of its rows
            leftBytes = Math.min(ELEMENT_BYTES, query.bytesMax());
            elements(query.slot() / KeySlot.PER_VSHARD, cell, query.names());
        }
    }

    private void elements(int vshard, Cell cell, List<Bytes> names) {
        if (cell.kind() == Cell.LIST) {
            list(vshard, cell);
        } else if (!names.isEmpty()) {
            names.forEach(name -> named(rows.field(vshard, cell.stamp(), name)));
        } else if (cell.fields() <= SMALL) {
            all(vshard, cell);
            if (cell.kind() == Cell.SORTED_SET) {
                all(vshard, cell.byScore());
            }
        }
        if (cell.mayHaveIndex() && leftBytes > 0) {
            indexPaths(vshard, cell, names);
        }
    }

    /// Adds the nodes that a write will probably change: each would take a round trip. Those of a
    /// sorted set depend on scores, which are mostly at its ends.
    private void indexPaths(int vshard, Cell cell, List<Bytes> names) {
        RankIndex index =
                new RankIndex(
                        cell,
                        name -> {
                            Bytes row = rows.field(vshard, cell.index().stamp(), name);
                            named(row);
                            return engine.get(row);
                        });
        if (cell.kind() == Cell.SORTED_SET) {
            index.bucketAt(cell.fields() - 1);
            index.bucketAt(0);
        } else {
            names.stream().takeWhile(_ -> leftBytes > 0).forEach(index::bucketOf);
        }
    }

    /// Reads by position: a scan would pass the removed elements of a queue.
    private void list(int vshard, Cell list) {
        Bytes start = rows.field(vshard, list.stamp(), Bytes.EMPTY);
        Bytes end = rows.field(vshard, list.stamp() + 1, Bytes.EMPTY);
        long after = list.first() + list.fields();
        LongFunction<Bytes> row = at -> rows.field(vshard, list.stamp(), Cell.listElement(at));
        if (list.fields() <= 2 * LIST_END) {
            positions(start, end, row, list.first(), after);
        } else {
            positions(
                    start,
                    row.apply(list.first() + LIST_END),
                    row,
                    list.first(),
                    list.first() + LIST_END);
            positions(row.apply(after - LIST_END), end, row, after - LIST_END, after);
        }
    }

    private void positions(
            Bytes from, Bytes to, LongFunction<Bytes> rowAt, long first, long after) {
        List<Bytes> found = new ArrayList<>();
        for (long at = first; at < after && leftBytes > 0; at++) {
            Bytes row = rowAt.apply(at);
            add(found, row, engine.get(row));
        }
        spanIfRoom(from, to, found);
    }

    private void named(Bytes row) {
        if (leftBytes > 0) {
            List<Bytes> found = new ArrayList<>(2);
            add(found, row, engine.get(row));
            spanIfRoom(row, RowOrder.after(row), found);
        }
    }

    private void all(int vshard, Cell cell) {
        if (leftBytes > 0) {
            Bytes from = rows.field(vshard, cell.stamp(), Bytes.EMPTY);
            Bytes to = rows.field(vshard, cell.stamp() + 1, Bytes.EMPTY);
            List<Bytes> found = new ArrayList<>();
            engine.scan(
                    from,
                    to,
                    (row, value) -> add(found, row, value) && found.size() / 2 < cell.fields());
            spanIfRoom(from, to, found);
        }
    }

    private void page(RowQuery.Page page) {
        Bytes from = rows.withSuffix(page.from());
        Bytes to = rows.withSuffix(page.to());
        List<Bytes> found = new ArrayList<>();
        List<Bytes> last = new ArrayList<>(1);
        Engine.Visitor visitor =
                (row, value) -> {
                    if (!add(found, row, value) || found.size() / 2 >= page.rowsMax()) {
                        last.add(row);
                    }
                    return last.isEmpty();
                };
        if (page.isBackward()) {
            engine.scanBack(from, to, visitor);
            span(last.isEmpty() ? from : last.getFirst(), to, found);
        } else {
            engine.scan(from, to, visitor);
            span(from, last.isEmpty() ? to : RowOrder.after(last.getFirst()), found);
        }
    }

    /// @return whether there is room for more
    private boolean add(List<Bytes> found, Bytes row, @Nullable Bytes value) {
        if (value != null) {
            found.add(Rows.suffix(row));
            found.add(value);
            leftBytes -= row.length() + value.length();
        }
        return leftBytes > 0;
    }

    private void spanIfRoom(Bytes from, Bytes to, List<Bytes> found) {
        if (leftBytes > 0) {
            span(from, to, found);
        }
    }

    private void span(Bytes from, Bytes to, List<Bytes> found) {
        out.bytes(Rows.suffix(from)).bytes(Rows.suffix(to)).list(found);
    }
}
