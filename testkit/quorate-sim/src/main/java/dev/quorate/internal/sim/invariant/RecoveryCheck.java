package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.internal.sim.Violation;
import dev.quorate.internal.sim.invariant.ReplicaFacts.PendingWrite;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.ReplicaId;

/// Compares the log that a journal recovered with the recorded one: no durable entry may be
/// missing, and no entry may appear that was never written.
public final class RecoveryCheck {
    private final World world;
    private final GroupFacts group;
    private final ReplicaFacts replica;

    public RecoveryCheck(World world, GroupFacts group, ReplicaFacts replica) {
        this.world = world;
        this.group = group;
        this.replica = replica;
    }

    /// Checks the recovered log and records it as the replica's current one.
    ///
    /// @param mayLackData whether durable data may be missing without any sign of it
    public void check(Restored log, boolean mayLackData) {
        try {
            check(log);
        } catch (Violation loss) {
            if (!mayLackData) {
                throw loss;
            }
            forget(log);
        }
    }

    /// Records a silent data loss: from now on the replica has only what was recovered.
    private void forget(Restored log) {
        LogModel found = new LogModel();
        found.copyFrom(group.committed);
        found.truncate(log.compacted().index());
        int at = 0;
        for (long index = log.compacted().index() + 1; index <= log.lastIndex(); index++) {
            while (at + 1 < log.terms().size() && log.terms().get(at + 1).index() <= index) {
                at++;
            }
            entry(found, log.terms().get(at), index, 0);
        }
        replica.promised.copyFrom(replica.durable);
        replica.hasSilentLoss = true;
        replica.compacted = log.compacted().index();
        replica.votes.tailMap(log.hardState().term(), log.hardState().votedFor() == null).clear();
        become(found, log);
    }

    private void check(Restored log) {
        hardState(log.hardState());
        long firm = firmIndex();
        if (log.lastIndex() < firm) {
            throw wrong("lost entries " + (log.lastIndex() + 1) + " to " + firm);
        }
        if (log.compacted().index() > replica.compacted) {
            throw wrong("lost entries up to " + log.compacted() + " without a compaction");
        }
        LogModel found = new LogModel();
        found.copyFrom(replica.durable);
        if (log.compacted().index() > found.lastIndex()) {
            // a snapshot replaced the log; it contains only committed entries
            found.copyFrom(group.committed);
        }
        found.truncate(Math.max(log.compacted().index(), Math.min(firm, log.lastIndex())));
        int at = 0;
        for (long index = log.compacted().index() + 1; index <= log.lastIndex(); index++) {
            while (at + 1 < log.terms().size() && log.terms().get(at + 1).index() <= index) {
                at++;
            }
            entry(found, log.terms().get(at), index, firm);
        }
        if (log.compacted().index() > 0
                && !group.committed.holds(log.compacted().index(), log.compacted().term())) {
            throw wrong("begins after " + log.compacted() + ", which is not committed");
        }
        become(found, log);
    }

    private void become(LogModel found, Restored log) {
        replica.written.copyFrom(found);
        replica.durable.copyFrom(found);
        replica.pending.clear();
        replica.hardState = log.hardState();
        replica.durableHardState = log.hardState();
        replica.restoring = log.installing() != null;
        ReplicaId voted = log.hardState().votedFor();
        if (voted != null) {
            replica.votes.putIfAbsent(log.hardState().term(), voted);
        }
    }

    private void entry(LogModel found, TermStart start, long index, long firm) {
        long term = start.term();
        if (index <= firm) {
            if (!found.holds(index, term)) {
                throw wrong("has " + term + "/" + index + " instead of a durable entry");
            }
            return;
        }
        long content = group.contentOf(term, index);
        if (content == 0) {
            throw wrong("has " + term + "/" + index + ", which was never written");
        }
        if (index > found.lastIndex()) {
            found.add(term, content);
        }
    }

    /// Last index up to which every entry was durable and no write in flight replaces it.
    private long firmIndex() {
        long firm = replica.durable.lastIndex();
        for (PendingWrite write : replica.pending) {
            firm =
                    switch (write) {
                        case PendingWrite.Entries(_, var persist)
                                when persist.entries().isEmpty() ->
                                firm;
                        case PendingWrite.Entries(_, var persist) ->
                                Math.min(firm, persist.entries().getFirst().index() - 1);
                        case PendingWrite.Boundary(long _, long index, boolean keeps) ->
                                keeps ? firm : Math.min(firm, index);
                    };
        }
        return firm;
    }

    private void hardState(HardState found) {
        boolean known = found.equals(replica.durableHardState);
        for (PendingWrite write : replica.pending) {
            known |=
                    write instanceof PendingWrite.Entries(_, var persist)
                            && found.equals(persist.hardState());
        }
        if (!known) {
            throw wrong("recovered " + found + " instead of " + replica.durableHardState);
        }
    }

    private Violation wrong(String what) {
        return world.unsafe(
                "after a restart %s %s %s %s"
                        .formatted(replica.node, group.group, replica.id, what));
    }
}
