package dev.quorate.internal.recovery;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.backup.PieceLoads;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.session.MachineLocks;
import dev.quorate.internal.session.SessionedMachine;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.shard.ShardTable;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// The state of a surviving replica after entries of its log, on a scratch machine.
final class ReplayedReplica implements AutoCloseable {
    private static final int PIECE_BYTES = 256 << 10;

    private final SessionedMachine state;
    private final Predicate<VShardId> isFoundedHere;

    /// vShards that are recorded as owned, although their data has not arrived. A deposed leader
    /// that has missed a move appends the first step of the next one; only a recovery commits it.
    private final Set<VShardId> neverReceived = new TreeSet<>();

    /// @param isFoundedHere whether the state has had a vShard from the beginning
    ReplayedReplica(StateMachine scratch, Predicate<VShardId> isFoundedHere) {
        state = new SessionedMachine(scratch);
        this.isFoundedHere = isFoundedHere;
    }

    /// Applies the replica's log up to an index.
    ///
    /// @param beforeHandOver receives a vShard and the index of the last applied entry, before an
    ///   entry that may give it away
    void replay(
            Survivors survivors,
            SurvivingReplica replica,
            long lastIndex,
            BiConsumer<VShardId, Long> beforeHandOver) {
        for (long next = replica.appliedIndex() + 1; next <= lastIndex; ) {
            List<Entry> entries = survivors.read(replica.node(), replica.group(), next);
            if (entries.isEmpty()) {
                throw new RecoveryRefused(
                        "entry %d of %s cannot be read on %s: repeat this without that node"
                                .formatted(next, replica.group(), replica.node()));
            }
            for (Entry entry :
                    entries.subList(0, (int) Math.min(entries.size(), lastIndex - next + 1))) {
                replayStep(entry, beforeHandOver);
                next++;
            }
        }
    }

    /// Applies an entry from the log.
    void replayStep(Entry entry, BiConsumer<VShardId, Long> beforeHandOver) {
        switch (GroupEntry.in(entry)) {
            case GroupEntry.Move(ShardChange change) ->
                    replayMove(entry, change.step(), beforeHandOver);
            case GroupEntry.SessionWrite _,
                    GroupEntry.Transaction _,
                    GroupEntry.Acknowledge _,
                    GroupEntry.Check _,
                    GroupEntry.Malformed _ ->
                    apply(entry);
            case null -> apply(entry);
        }
    }

    private void replayMove(
            Entry entry, ShardChange step, BiConsumer<VShardId, Long> beforeHandOver) {
        VShardId vshard = step.vshard();
        if (step instanceof ShardChange.HandOver || step instanceof ShardChange.HandOverUnchanged) {
            beforeHandOver.accept(vshard, entry.index() - 1);
        }
        ShardRow before = shards().row(vshard);
        boolean wasAbsent =
                before == null
                        ? !isFoundedHere.test(vshard)
                        : before.state() == ShardRow.State.AWAY;
        apply(entry);
        if (!owns(vshard)) {
            neverReceived.remove(vshard);
        } else if (wasAbsent) {
            neverReceived.add(vshard);
        }
    }

    List<EntryResult> apply(Entry entry) {
        return state.apply(List.of(entry));
    }

    boolean isSharded() {
        return state.machine() instanceof ShardedStateMachine;
    }

    boolean isMovable() {
        return state.machine() instanceof ShardedStateMachine sharded && sharded.isMovable();
    }

    LockTable locks() {
        MachineLocks locks = state.locks();
        return locks != null ? locks.table() : new LockTable(List.of());
    }

    /// The log time up to which no transaction has writes to a vShard outstanding (rule R33).
    long closedMicros(VShardId vshard) {
        return locks().holders(SlotSet.ofVShards(List.of(vshard))).stream()
                .filter(grant -> grant.attempt().writes())
                .mapToLong(grant -> grant.stampMicros() - 1)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    ShardTable shards() {
        return state.shards();
    }

    /// Whether the state has all data of a vShard, as its owner.
    boolean hasData(VShardId vshard) {
        return owns(vshard) && !neverReceived.contains(vshard);
    }

    /// Whether the state's records make it the owner of a vShard.
    boolean owns(VShardId vshard) {
        return shards().isReadable(List.of(vshard), isFoundedHere)
                || shards().isClosedByRestore(vshard);
    }

    /// The steps that load a vShard's data into another group.
    ///
    /// @param counted receives the size of each
    List<ShardChange> copy(ShardChange.Receive into, LongConsumer counted) {
        if (!isMovable()) {
            throw new RecoveryRefused(
                    into.vshard()
                            + " must be copied from a group whose state cannot be divided: name all"
                            + " services of the application, or restore a backup");
        }
        List<ShardChange> loads = new ArrayList<>();
        BiConsumer<Bytes, List<Remembered>> add =
                (piece, results) -> {
                    loads.add(
                            new ShardChange.Load(
                                    into.vshard(),
                                    into.epoch(),
                                    into.attempt(),
                                    loads.size() + 1L,
                                    piece,
                                    results));
                    counted.accept(loads.getLast().encode().length());
                };
        try (ShardedStateMachine.Copy copy =
                ((ShardedStateMachine) state.machine()).copy(into.vshard())) {
            ShardedStateMachine.Piece piece;
            do {
                piece = copy.next(PIECE_BYTES);
                loads.addAll(PieceLoads.of(into, loads.size(), piece.content()));
                counted.accept(piece.content().length());
            } while (!piece.isLast());
        }
        state.resultsOf(into.vshard()).forEach(result -> add.accept(Bytes.EMPTY, List.of(result)));
        return loads;
    }

    @Override
    public void close() {
        state.machine().close();
    }
}
