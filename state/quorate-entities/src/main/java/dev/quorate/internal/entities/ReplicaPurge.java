package dev.quorate.internal.entities;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.node.call.PurgeWait;
import dev.quorate.internal.rows.keyspace.Status;
import dev.quorate.internal.session.KeptResults;
import dev.quorate.internal.session.SessionTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Waits until a replica keeps nothing of erased entities outside the files that a purge rewrites
/// (rule V12). Its lane makes the steps.
final class ReplicaPurge {
    private final long fromIndex;

    // log times: when it began, and after which the results that were kept then are gone
    private long begunMicros;
    private long resultsMicros;

    private volatile PurgeWait waitsFor = PurgeWait.LOG;

    /// @param fromIndex an entry behind the erasures
    ReplicaPurge(long fromIndex) {
        this.fromIndex = fromIndex;
    }

    /// Any thread.
    PurgeWait waitsFor() {
        return waitsFor;
    }

    /// Follows a batch of entries.
    ///
    /// @param tables null for none
    void step(EntityMachine machine, @Nullable GroupTables tables) {
        Status status = machine.keyspace().status();
        if (status.index() < fromIndex || waitsFor == PurgeWait.NOTHING) {
            return;
        }
        if (waitsFor == PurgeWait.LOG) {
            begunMicros = status.stampMicros();
            resultsMicros = lastExpiryMicros(machine.remembered());
        }

        if (status.stampMicros() <= resultsMicros) {
            waitsFor = PurgeWait.RESULTS;
        } else if (waitsFor != PurgeWait.INDEXES && machine.keyspace().hasRemains()) {
            waitsFor = PurgeWait.ELEMENTS;
        } else if (machine.recordsChangesUpTo(begunMicros)) {
            waitsFor = PurgeWait.ARCHIVE;
        } else if (tables != null && !tables.purge(this)) {
            waitsFor = PurgeWait.INDEXES;
        } else {
            machine.forgetErasures();
            machine.takeSamples();
            waitsFor = PurgeWait.NOTHING;
        }
    }

    private static long lastExpiryMicros(List<Remembered> kept) {
        KeptResults results =
                new SessionTable(kept.stream().filter(one -> !one.result().isEmpty()).toList())
                        .usage();
        return Math.max(
                results.sessions().lastExpiryMicros(), results.requestIds().lastExpiryMicros());
    }
}
