package dev.quorate.internal.rows.machine;

import dev.quorate.api.StateScan;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The rows by which replicas of the store are compared: keys that have not expired, their elements
/// and their expiry rows, without group and generation.
///
/// Elements are reached from their keys. So what waits to be swept is left out: no command can read
/// it, and replicas may have swept it at different entries.
final class KvScan implements StateScan {
    // what a row and a seek count for the rate limit, beside the bytes
    private static final int ROW_COST = 64;
    private static final int SEEK_COST = 512;

    private static final Bytes UNCOUNTED = Bytes.utf8("keys without rows");

    private enum Content {
        KEYS,
        EXPIRIES,
        ENTITIES,
        TIMERS,
        SIZES,
        ELEMENTS,
        STREAM_ELEMENTS
    }

    /// Rows that are still to be read.
    private record Range(Content content, Bytes from, Bytes to) {}

    private final FrozenRows frozen;
    private final Engine.View view;
    private final Rows rows;
    private final long stampMicros;
    private final ArrayDeque<Range> ranges = new ArrayDeque<>();
    private long uncountedKeys;
    private List<Row> page = new ArrayList<>();
    private long readBytes;

    KvScan(FrozenRows frozen) {
        this.frozen = frozen;
        view = frozen.view();
        rows = frozen.rows();
        stampMicros = frozen.status().stampMicros();
        uncountedKeys = frozen.status().keys();
        ranges.add(
                new Range(
                        Content.KEYS,
                        rows.dataFrom(0, Bytes.EMPTY),
                        rows.dataFrom(VShardId.COUNT, Bytes.EMPTY)));
        ranges.add(new Range(Content.EXPIRIES, rows.expiryFrom(stampMicros + 1), rows.expiryEnd()));
        ranges.add(
                new Range(
                        Content.ENTITIES,
                        rows.shardFrom(Rows.ENTITY, 0),
                        rows.shardFrom(Rows.ENTITY, VShardId.COUNT)));
        ranges.add(new Range(Content.TIMERS, rows.timersFrom(0), rows.timersFrom(KeySlot.COUNT)));
        ranges.add(new Range(Content.SIZES, rows.size(""), rows.sizesEnd()));
    }

    @Override
    public Page next(int bytesMax) {
        page = new ArrayList<>();
        readBytes = 0;
        while (!ranges.isEmpty() && readBytes < bytesMax) {
            read(ranges.removeFirst(), bytesMax);
        }
        if (ranges.isEmpty()) {
            page.add(new Row(null, UNCOUNTED, new BytesWriter().i64(uncountedKeys).finish()));
        }
        return new Page(page, readBytes, ranges.isEmpty());
    }

    private void read(Range range, int bytesMax) {
        readBytes += SEEK_COST;
        if (range.content() == Content.STREAM_ELEMENTS) {
            leaveOutRemoved(range);
            return;
        }
        view.scan(
                range.from(),
                range.to(),
                (row, value) -> {
                    readBytes += (long) ROW_COST + row.length() + value.length();
                    boolean goesOn = readBytes < bytesMax;
                    if (!goesOn) {
                        Bytes after =
                                Bytes.wrap(Arrays.copyOf(row.toByteArray(), row.length() + 1));
                        Range rest = new Range(range.content(), after, range.to());
                        if (range.content() == Content.KEYS
                                || range.content() == Content.ENTITIES) {
                            ranges.addLast(
                                    rest); // behind this page's elements, so that few ranges wait
                        } else {
                            ranges.addFirst(rest);
                        }
                    }
                    switch (range.content()) {
                        case KEYS -> addKey(row, value);
                        case ENTITIES -> addEntity(row, value);
                        case TIMERS -> add(Rows.slotOfTimer(row) / KeySlot.PER_VSHARD, row, value);
                        case SIZES -> page.add(new Row(null, Rows.suffix(row), value));
                        case EXPIRIES ->
                                add(
                                        KeySlot.vshardOf(Rows.keyOf(row).toByteArray()).value(),
                                        row,
                                        value);
                        case ELEMENTS, STREAM_ELEMENTS -> add(Rows.shardOf(row), row, value);
                    }
                    return goesOn;
                });
    }

    private void addEntity(Bytes row, Bytes value) {
        int vshard = Rows.shardOf(row);
        add(vshard, row, value);
        try {
            for (EntityHead.Part part : EntityHead.decode(value).parts()) {
                ranges.addFirst(
                        new Range(
                                Content.ELEMENTS,
                                rows.field(vshard, part.stamp(), Bytes.EMPTY),
                                rows.field(vshard, part.stamp() + 1, Bytes.EMPTY)));
            }
        } catch (MalformedBytes _) {
            // a damaged row is compared as it is
        }
    }

    private void addKey(Bytes row, Bytes value) {
        uncountedKeys--;
        int vshard = Rows.shardOf(row);
        // a damaged row is compared as it is
        Cell cell = Cell.isKnown(value) ? Cell.decode(value) : null;
        if (cell != null && !cell.liveAt(stampMicros)) {
            return;
        }
        add(vshard, row, value);
        if (cell != null && cell.mayHaveIndex()) {
            long stamp = cell.index().stamp();
            ranges.addFirst(
                    new Range(
                            Content.ELEMENTS,
                            rows.field(vshard, stamp, Bytes.EMPTY),
                            rows.field(vshard, stamp + 1, Bytes.EMPTY)));
        }
        if (cell != null && cell.isCollection()) {
            long last = cell.kind() == Cell.SORTED_SET ? cell.byScore().stamp() : cell.stamp();
            ranges.addFirst(
                    new Range(
                            cell.kind() == Cell.STREAM ? Content.STREAM_ELEMENTS : Content.ELEMENTS,
                            rows.field(vshard, cell.stamp(), Bytes.EMPTY),
                            rows.field(vshard, last + 1, Bytes.EMPTY)));
        }
    }

    /// Splits a stream's rows around the next of its removed parts, such as a destroyed consumer
    /// group.
    private void leaveOutRemoved(Range stream) {
        List<Bytes> marks = new ArrayList<>();
        view.scan(
                Rows.remainsAt(stream.from()),
                Rows.remainsAt(stream.to()),
                (mark, _) -> !marks.add(mark));
        Bytes until = stream.to();
        for (Bytes mark : marks) {
            until = rows.remainsStart(mark);
            ranges.addFirst(
                    new Range(Content.STREAM_ELEMENTS, rows.remainsStop(mark), stream.to()));
        }
        ranges.addFirst(new Range(Content.ELEMENTS, stream.from(), until));
    }

    private void add(int vshard, Bytes row, Bytes value) {
        page.add(new Row(new VShardId(vshard), Rows.suffix(row), value));
    }

    @Override
    public void close() {
        frozen.close();
    }
}
