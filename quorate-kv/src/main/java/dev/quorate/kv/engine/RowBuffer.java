package dev.quorate.kv.engine;

import dev.quorate.types.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One group's access to the engine that it shares with other groups. Collects the group's writes
/// and keeps the rows that it used last, because a call of the engine costs far more than a look
/// into a map.
///
/// Writes reach the engine together, in one atomic write, before a [View], a flush, or when they
/// are large: since nothing is durable before [#flush], a crash loses no more than without the
/// buffer, namely a suffix of the group's writes. Not thread-safe.
public final class RowBuffer implements Engine {
    private final Engine engine;
    private final LongSupplier bytesMax;
    private final UnwrittenRows unwritten = new UnwrittenRows();
    private final RecentRows recent;

    /// The rows of the engine, and those with the unwritten changes. Both have removed rows.
    private final RemovedRanges stored;

    private final RemovedRanges merged;

    /// Rows that were read, with their latest values.
    private RecentRows.Part known;

    private long lastInEngine;
    private long lastWrite;

    /// The last write that the engine has.
    private long writtenOut;

    private long flushed;

    /// Whether the unwritten rows end in the middle of a change.
    private boolean isPartial;

    /// The last write of the flush that was started, here and in the engine.
    private long starting;

    private long startingInEngine;

    /// @param engine no other user writes the rows of this one
    /// @param recent cache that other users of the engine share
    /// @param bytesMax memory for unwritten rows; may change
    RowBuffer(Engine engine, RecentRows recent, LongSupplier bytesMax) {
        this.engine = engine;
        this.recent = recent;
        this.bytesMax = bytesMax;
        stored = new RemovedRanges(engine);
        merged = new RemovedRanges(RowMerge.over(stored, unwritten::sorted));
        known = recent.new Part();
        lastInEngine = engine.lastWrite();
        lastWrite = lastInEngine;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return known.get(key, this::read).orElse(null);
    }

    private Optional<Bytes> read(Bytes key) {
        return unwritten.get(key, unchanged -> Optional.ofNullable(engine.get(unchanged)));
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) {
        merged.scan(from, to, visitor);
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Visitor visitor) {
        merged.scanBack(from, to, visitor);
    }

    @Override
    public long write(WriteSet set) {
        // the caller may have read rows that are older than the lost ones
        engine.requireKept(lastInEngine);
        if (!isPartial && unwritten.bytes() > bytesMax.getAsLong()) {
            writeOut();
        }
        isPartial = set.isPartial();
        for (Map.Entry<Bytes, Optional<Bytes>> row : set.rows().entrySet()) {
            known.replace(row.getKey(), row.getValue());
            unwritten.put(row.getKey(), row.getValue());
            merged.changed(row.getKey(), row.getValue().isPresent());
        }
        return ++lastWrite;
    }

    /// Passes all rows to the engine. If it refuses them, they remain here.
    @Override
    public void writeOut() {
        if (unwritten.isEmpty()) {
            writtenOut = lastWrite;
            return;
        }
        WriteSet set = new WriteSet();
        set.after(lastInEngine);
        unwritten.copyTo(set);
        lastInEngine = engine.write(set);
        if (!stored.isEmpty()) {
            set.rows().forEach((key, value) -> stored.changed(key, value.isPresent()));
        }
        unwritten.clear();
        merged.clear();
        writtenOut = lastWrite;
    }

    @Override
    public long removeRange(Bytes from, Bytes to) {
        writeOut();
        known = recent.new Part();
        lastInEngine = engine.removeRange(from, to);
        return ++lastWrite;
    }

    @Override
    public void flush(long upTo) {
        engine.requireKept(lastInEngine);
        if (flushed < upTo) {
            if (upTo > writtenOut) {
                writeOut();
            }
            engine.flush(lastInEngine);
            flushed = writtenOut;
        }
    }

    @Override
    public void startFlush(long upTo) {
        engine.requireKept(lastInEngine);
        if (upTo > writtenOut) {
            writeOut();
        }
        if (upTo > starting) {
            starting = writtenOut;
            startingInEngine = lastInEngine;
        }
        engine.startFlush(startingInEngine);
    }

    @Override
    public boolean isDurable(long write) {
        if (starting > flushed && engine.isDurable(startingInEngine)) {
            flushed = starting;
        }
        return write <= flushed;
    }

    @Override
    public void requireKept(long write) {
        engine.requireKept(lastInEngine);
    }

    @Override
    public long lastWrite() {
        return lastWrite;
    }

    @Override
    public boolean persistent() {
        return engine.persistent();
    }

    @Override
    public View view() {
        writeOut();
        return engine.view();
    }

    /// The rows of the load are not in the buffer. Nothing may scan them before it is finished.
    @Override
    public Load load() {
        stored.clear();
        merged.clear();
        return engine.load();
    }

    /// Drops rows that were not written. The engine remains open.
    @Override
    public void close() {
        unwritten.clear();
        stored.clear();
        merged.clear();
        known = recent.new Part();
    }
}
