package dev.quorate.internal.node.call.view;

import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The queries of one call of a snapshot body. If the body computes for so long that writers would
/// time out, its next run gets them prefetched, and needs no locks (ADR 45). Thread-safe.
final class RecordedReads {
    /// Locks that are held for this long end well before the default deadline of writers.
    private static final long LOCKED_NANOS_MAX = 3_500_000_000L;

    private final Set<Read> reads = new LinkedHashSet<>();
    private Stage stage = Stage.RECORDING;

    private enum Stage {
        RECORDING,
        /// A long run has ended, so all of its queries are known.
        COMPLETE,
        /// The body's queries cannot be predicted: it runs under the locks.
        UNUSABLE
    }

    private record Read(SlotSet slots, Bytes query) {}

    /// A run under the locks begins.
    synchronized void begin() {
        reads.clear();
    }

    synchronized void add(SlotSet slots, Bytes query) {
        reads.add(new Read(slots, query));
    }

    /// A run under the locks has returned.
    synchronized void ran(long nanos) {
        if (stage == Stage.RECORDING && nanos > LOCKED_NANOS_MAX) {
            stage = Stage.COMPLETE;
        }
    }

    /// The body has needed something that was not prefetched.
    synchronized void giveUp() {
        stage = Stage.UNUSABLE;
    }

    /// Asks all queries, if the body should run after the locks.
    ///
    /// @return whether the snapshot now has their replies
    boolean prefetch(SharedSnapshot snapshot, SlotAccess locked) {
        List<Read> all;
        synchronized (this) {
            if (stage != Stage.COMPLETE) {
                return false;
            }
            all = List.copyOf(reads);
        }
        try {
            all.forEach(read -> snapshot.readLocked(locked, read.slots(), read.query()));
            return true;
        } catch (RejectedException _) {
            giveUp(); // the body gets the same rejection
            return false;
        }
    }
}
