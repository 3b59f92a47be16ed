package dev.quorate.internal.recovery;

import dev.quorate.api.StateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataView;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.recovery.VShardFinding;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Where the survivors have the data of each vShard, and up to which log time. Judged by the
/// groups' own records (rule R17): group 0 and each group may have gone back to a different moment.
final class SurvivingData implements AutoCloseable {
    /// A group whose log, as it continues, has a vShard.
    record Claim(GroupId group, long certainMicros, long epoch) {}

    /// Data for another group.
    record Salvage(NodeId node, long certainMicros, List<ShardChange> loads) {}

    /// Allowance for the rows that a machine without files keeps in memory.
    private static final int MEMORY_PER_LOG_BYTE = 8;

    private final Survivors survivors;
    private final List<SurvivingReplica> replicas;
    private final Map<String, String> settings;
    private final Map<GroupId, GroupFinding> findings = new TreeMap<>();
    private final Map<GroupId, Long> certain = new TreeMap<>();
    private final Map<GroupId, ReplayedReplica> states = new TreeMap<>();
    private long roomBytes;
    private int unlogged;
    private boolean isForeign;

    /// @param groups all data groups, also those that group 0 does not list
    /// @param copyBytesMax memory for the data that is copied between groups
    SurvivingData(
            Survivors survivors,
            List<SurvivingReplica> replicas,
            List<GroupFinding> groups,
            MetadataView view,
            long copyBytesMax) {
        this.survivors = survivors;
        this.replicas = replicas;
        settings = view.settings();
        roomBytes = copyBytesMax;
        for (GroupFinding found : groups) {
            findings.put(found.group(), found);
            certain.put(
                    found.group(),
                    found.isComplete() ? VShardFinding.COMPLETE : found.certainMicros(survivors));
        }
    }

    /// Applies the log with which each group continues.
    ///
    /// @return false if the machines cannot move vShards, or belong to another program
    boolean replay() {
        try {
            for (GroupFinding found : findings.values()) {
                SurvivingReplica best = found.best();
                ReplayedReplica state =
                        best == null
                                ? new ReplayedReplica(survivors.blank(found.group()), _ -> false)
                                : open(best, survivors.scratch(best.node(), best.group()));
                states.put(found.group(), state);
                if (!state.isSharded()) {
                    return false;
                }
                if (best != null) {
                    state.replay(survivors, best, best.last().index(), (_, _) -> {});
                }
            }
            return true;
        } catch (UnknownCommand _) {
            isForeign = true;
            return false;
        }
    }

    /// Whether [#replay] has met a command of another program.
    boolean isForeign() {
        return isForeign;
    }

    private ReplayedReplica open(SurvivingReplica replica, StateMachine machine) {
        return new ReplayedReplica(
                machine, vshard -> Founding.firstOwner(vshard, settings).equals(replica.group()));
    }

    ReplayedReplica state(GroupId group) {
        return Objects.requireNonNull(states.get(group));
    }

    /// The log time up to which a group has all its entries.
    long certainMicros(GroupId group) {
        return certain.getOrDefault(group, 0L);
    }

    /// The repair of the replayed groups' locks.
    LockRepair lockRepair() {
        Map<GroupId, LockTable> tables = new TreeMap<>();
        states.forEach((group, state) -> tables.put(group, state.locks()));
        return new LockRepair(
                tables,
                group -> certainMicros(group) == VShardFinding.COMPLETE,
                home -> {
                    Claim claim = claim(home);
                    return claim != null && claim.certainMicros() == VShardFinding.COMPLETE;
                });
    }

    /// Applies a step to a group that does not continue, for the copies of its vShards.
    void applyUnlogged(GroupId group, Bytes step, long lastMicros) {
        LogPosition last = Objects.requireNonNull(finding(group).best()).last();
        unlogged++;
        state(group)
                .apply(
                        new Entry(
                                last.term(),
                                last.index() + unlogged,
                                lastMicros + unlogged,
                                Entry.Kind.SESSION_COMMAND,
                                step));
    }

    /// The highest epoch that any group has recorded.
    long lastEpoch() {
        return states.values().stream()
                .mapToLong(state -> state.shards().lastEpoch())
                .max()
                .orElse(0);
    }

    /// The group with the most of a vShard's history; null if none has it.
    @Nullable Claim claim(VShardId vshard) {
        List<Claim> claims = new ArrayList<>();
        states.forEach((group, state) -> {
            ShardRow row = state.shards().row(vshard);
            if (state.hasData(vshard)) {
                claims.add(new Claim(group, certainMicros(group), row == null ? 0 : row.epoch()));
            } else if (row != null && row.state() == ShardRow.State.RECEIVING) {
                states.keySet().forEach(source -> addHandedOver(source, group, row, claims));
            }
        });
        return claims.stream()
                .max(Comparator.comparingLong(Claim::certainMicros).thenComparingLong(Claim::epoch))
                .orElse(null);
    }

    /// A copy that was not activated counts if it is the one that the source has handed over.
    private void addHandedOver(
            GroupId source, GroupId target, ShardRow received, List<Claim> claims) {
        ShardRow sent = state(source).shards().row(received.vshard());
        if (sent == null || !sent.isHandedOver(received.epoch())) {
            return;
        }
        if (Math.min(certainMicros(source), certainMicros(target)) == VShardFinding.COMPLETE) {
            claims.add(new Claim(target, VShardFinding.COMPLETE, sent.epoch()));
        } else if (received.holdsCopy(sent.epoch(), sent.attempt(), sent.piecesSent())) {
            claims.add(
                    new Claim(
                            target,
                            Math.min(certainMicros(source), sent.stampMicros()),
                            sent.epoch()));
        }
    }

    /// Copies a vShard from a group that does not continue.
    Salvage salvage(GroupId group, long certainMicros, ShardChange.Receive into) {
        NodeId node = Objects.requireNonNull(finding(group).best()).node();
        return new Salvage(node, certainMicros, state(group).copy(into, this::use));
    }

    private GroupFinding finding(GroupId group) {
        return Objects.requireNonNull(findings.get(group));
    }

    /// The latest earlier copies of vShards that no group has: in replicas that lag, have not made
    /// a hand-over durable, or can repeat their whole log.
    Map<VShardId, Salvage> olderCopies(Map<VShardId, ShardChange.Receive> wanted) {
        Map<VShardId, Salvage> found = new TreeMap<>();
        for (SurvivingReplica replica : replicas) {
            GroupFinding group = findings.get(replica.group());
            if (wanted.isEmpty()
                    || group == null
                    || replica.isInstalling()
                    || replica.hasLostState()) {
                continue;
            }
            // other entries may be writes that were refused
            long lastIndex =
                    Math.max(
                            replica.committedIndex(),
                            group.best() == null ? 0 : replica.commonIndex(group.best()));
            boolean isFromStart = replica.hasWholeLog(survivors, roomBytes / MEMORY_PER_LOG_BYTE);
            SurvivingReplica start =
                    isFromStart
                            ? new SurvivingReplica(replica.node(), replica.stored(), 0)
                            : replica;
            try (ReplayedReplica state =
                    open(
                            replica,
                            isFromStart
                                    ? survivors.blank(replica.group())
                                    : survivors.scratch(replica.node(), replica.group()))) {
                BiConsumer<VShardId, Long> offer =
                        (vshard, index) -> {
                            ShardChange.Receive into = wanted.get(vshard);
                            if (into != null && state.hasData(vshard) && state.isMovable()) {
                                long micros =
                                        Math.min(
                                                certainMicros(replica.group()),
                                                Math.min(
                                                        state.closedMicros(vshard),
                                                        replica.stampMicros(survivors, index)));
                                found.compute(
                                        vshard,
                                        (_, before) ->
                                                before != null && before.certainMicros() >= micros
                                                        ? before
                                                        : new Salvage(
                                                                replica.node(),
                                                                micros,
                                                                state.copy(into, this::use)));
                            }
                        };
                state.replay(survivors, start, lastIndex, offer);
                wanted.keySet().forEach(vshard -> offer.accept(vshard, lastIndex));
            }
        }
        return found;
    }

    private void use(long bytes) {
        roomBytes -= bytes;
        if (roomBytes < 0) {
            throw new RecoveryRefused(
                    "the vShards that must be copied from other groups do not fit into an eighth of"
                        + " the heap, or into 1 GiB: repeat this with QUORATE_JAVA_OPTS=-Xmx8g, or"
                        + " restore a backup");
        }
    }

    @Override
    public void close() {
        states.values().forEach(ReplayedReplica::close);
    }
}
