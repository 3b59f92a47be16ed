package dev.quorate.internal.rows.transfer;

import dev.quorate.internal.backup.TickMarker;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.keyspace.ObservedRows;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The changes that every replica keeps from an `ArchiveTick` on, until the archive has them. They
/// survive a restart, unless the engine keeps nothing. When the node's recordings are too large, it
/// drops its oldest changes. One lane owns it.
final class LogRecording {
    /// How many bytes of chunks one write drops at most; the rest follows with later ticks.
    private static final long DROPPED_BYTES_MAX = 64L << 20;

    /// The work for a chunk beside its bytes.
    private static final int CHUNK_COST_BYTES = 1 << 10;

    private final ChangeRecording changes;
    private final long number;
    private final StoredRecording stored;
    private final AtomicLong total;
    private long bytesMax;

    // its first time, the time after which it lacks no change, and whether the group had received
    // no vShard before
    private long begunMicros;
    private long completeAfterMicros = Long.MAX_VALUE;
    private boolean isFromFirstMove;

    /// Whether a tick has shown that the cluster version allows references to pieces.
    private boolean isMarked;

    /// From a tick that was applied since the last write; otherwise 0.
    private long archivedMicros;

    private LogRecording(long number, StoredRecording stored, AtomicLong total, ObservedRows keys) {
        this.number = number;
        this.stored = stored;
        this.total = total;
        changes = new ChangeRecording(keys.kept().all());
    }

    /// Begins after the last applied entry.
    ///
    /// @param total size of all recordings of the node
    /// @param mayHaveOwned see [OwnershipHistory]
    static LogRecording begin(
            StoredRecording stored, AtomicLong total, ObservedRows keys, boolean mayHaveOwned) {
        LogRecording recording = new LogRecording(keys.status().index(), stored, total, keys);
        recording.begunMicros = keys.status().stampMicros();
        recording.isFromFirstMove = !mayHaveOwned;
        return recording;
    }

    /// Continues the recording that an earlier process has stored; null if there is none.
    static @Nullable LogRecording resume(
            StoredRecording stored, AtomicLong total, ObservedRows keys) {
        BytesReader in = stored.load(keys.status().index());
        if (in == null) {
            return null;
        }
        LogRecording recording = new LogRecording(in.i64(), stored, total, keys);
        recording.bytesMax = in.i64();
        recording.begunMicros = in.i64();
        recording.completeAfterMicros = in.i64();
        recording.isFromFirstMove = in.u8() == 1;
        recording.isMarked = in.hasMore();
        recording.changes.resumeAhead(stored.slotsAhead());
        total.addAndGet(stored.bytes());
        return recording;
    }

    /// Receives the written rows.
    ChangeRecording changes() {
        return changes;
    }

    /// Follows a tick.
    ///
    /// @param limitBytes for all recordings of the node
    void tick(long archivedUntilMicros, long limitBytes) {
        archivedMicros = Math.max(archivedMicros, archivedUntilMicros);
        bytesMax = limitBytes;
    }

    /// Records the marker of the tick that was just applied.
    void mark(long mark, ObservedRows keys) {
        isMarked = true;
        changes.mark(
                new TickMarker(
                        ChangeRecording.closedMicros(keys),
                        keys.status().index(),
                        keys.status().stampMicros(),
                        mark));
    }

    /// An entry was applied and written. The recording is complete once the transactions have ended
    /// that may have written rows ahead before it began.
    void applied(ObservedRows keys) {
        if (completeAfterMicros == Long.MAX_VALUE && keys.oldestLockMicros() > begunMicros) {
            completeAfterMicros = keys.status().stampMicros();
        }
    }

    /// Stores the changes of the entries since the last call, atomically with their rows.
    void write(ObservedRows keys) {
        WriteSet set = new WriteSet();
        dropOldest(set);
        long before = stored.bytes();
        boolean hasNoRoom = isFull() && stored.first() == stored.end();
        ChangeRecording.Taken added = changes.take();
        if (hasNoRoom) {
            added.rows().forEach(change -> dropped(change.micros()));
            added.releases().forEach(release -> dropped(release.micros()));
            stored.skip(added, set);
        } else {
            stored.append(added, ChangeRecording.closedMicros(keys), set);
        }
        stored.writeAhead(added.ahead(), isMarked, keys.status().index(), set);
        stored.writeHeader(keys.status().index(), this::writeFields, set);
        total.addAndGet(stored.bytes() - before);
        keys.writeWith(set);
    }

    boolean hasChangesUpTo(long micros) {
        return stored.first() < stored.end()
                && stored.chunk(stored.first()).latestMicros() <= micros;
    }

    private void writeFields(BytesWriter out) {
        out.i64(number)
                .i64(bytesMax)
                .i64(begunMicros)
                .i64(completeAfterMicros)
                .u8(isFromFirstMove ? 1 : 0);
        if (isMarked) {
            out.u8(1);
        }
    }

    private boolean isFull() {
        return total.get() + changes.bytes() > bytesMax;
    }

    private void dropOldest(WriteSet set) {
        long work = 0;
        while (stored.first() < stored.end()
                && work < DROPPED_BYTES_MAX
                && (archivedMicros > 0 || isFull())) {
            StoredRecording.Chunk oldest = stored.chunk(stored.first());
            if (oldest.latestMicros() > archivedMicros && !isFull()) {
                break;
            }
            stored.drop(oldest, set);
            total.addAndGet(-oldest.piece().length());
            dropped(oldest.latestMicros());
            work += CHUNK_COST_BYTES + oldest.piece().length();
        }
        archivedMicros = 0;
    }

    private void dropped(long micros) {
        isFromFirstMove = false;
        if (completeAfterMicros < Long.MAX_VALUE) {
            completeAfterMicros = Math.max(completeAfterMicros, micros);
        }
    }

    /// The changes after a time, in the order in which they were written.
    RecordedQuery.Page read(RecordedQuery query, ObservedRows keys) {
        long from = query.recording() == number ? query.from() : 0;
        long next = Math.max(from, stored.first());
        long partClosedMicros = 0;
        BytesWriter out = new BytesWriter();
        for (long read = 0;
                next < Math.min(stored.end(), query.to()) && read < query.bytesMax(); ) {
            StoredRecording.Chunk chunk = stored.chunk(next);
            if (read > 0 && chunk.piece().length() > 2 * StoredRecording.CHUNK_BYTES) {
                break; // a large value begins a page
            }
            long end = Math.min(chunk.end(), query.to());
            stored.changesOf(chunk).stream()
                    .skip(next - chunk.start())
                    .limit(end - next)
                    .filter(change -> change.micros() > query.afterMicros())
                    .forEach(change -> change.write(out));
            next = end;
            read += chunk.piece().length();
            partClosedMicros =
                    Math.max(partClosedMicros, end == chunk.end() ? chunk.closedMicros() : 0);
        }
        // changes wait in memory after a batch that the engine has refused
        boolean isPart = changes.hasRows() || (query.acceptsPart() && next < stored.end());
        return new RecordedQuery.Page(
                number,
                completeAfterMicros,
                isFromFirstMove,
                next,
                stored.end(),
                out.finish(),
                keys.status().stampMicros(),
                isPart ? partClosedMicros : ChangeRecording.closedMicros(keys));
    }

    /// Stops counting towards the node's limit.
    void release() {
        total.addAndGet(-stored.bytes());
    }
}
