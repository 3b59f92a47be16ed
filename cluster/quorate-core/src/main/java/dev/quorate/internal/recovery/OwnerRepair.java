package dev.quorate.internal.recovery;

import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.shard.Tick;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.recovery.VShardFinding;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Gives each vShard exactly one owner, by ordinary steps of moves at the end of the groups' logs.
/// Each step is tried on the group's replayed state.
final class OwnerRepair {
    private final MetadataView view;
    private final SurvivingData data;
    private final Map<GroupId, LogTail> tails;

    /// Higher than that of any earlier step, so a node with an old view of group 0 cannot continue
    /// a move.
    private final long epoch;

    private final List<VShardFinding> findings = new ArrayList<>();
    private final Set<VShardId> reassigned = new TreeSet<>();

    /// @param tails of the data groups that continue
    /// @param epoch index of the entry of group 0 that records the owners
    OwnerRepair(MetadataView view, SurvivingData data, Map<GroupId, LogTail> tails, long epoch) {
        this.view = view;
        this.data = data;
        this.tails = tails;
        this.epoch = epoch;
    }

    /// Whether a vShard is not where group 0 has it, nor on its way: an earlier version's recovery
    /// could leave that.
    static boolean isNeeded(MetadataView view, SurvivingData data) {
        return RestoreState.in(view.settings()) == null
                && VShardId.all().stream()
                        .anyMatch(vshard -> {
                            SurvivingData.Claim claim = data.claim(vshard);
                            VShardMoves.Row move = view.vshardMoves().row(vshard);
                            return claim == null
                                    || !(claim.group().equals(view.routing().groupOf(vshard))
                                            || (move != null
                                                    && claim.group().equals(move.target())));
                        });
    }

    /// Adds the steps to the logs.
    ///
    /// @param locks has ended all locks
    /// @return the result for each vShard, ascending
    List<VShardFinding> run(LockRepair locks) {
        tails.keySet().forEach(this::endPause);
        Map<VShardId, ShardChange.Receive> ownerless = new TreeMap<>();
        for (VShardId vshard : VShardId.all()) {
            SurvivingData.Claim claim = data.claim(vshard);
            ShardChange.Receive receive = new ShardChange.Receive(vshard, epoch, 2);
            if (claim == null) {
                ownerless.put(vshard, receive);
                continue;
            }
            long certainMicros =
                    Math.min(claim.certainMicros(), locks.certainMicros(claim.group(), vshard));
            if (tails.containsKey(claim.group())) {
                findings.add(new VShardFinding(vshard, claim.group(), certainMicros, null));
            } else {
                adopt(receive, data.salvage(claim.group(), certainMicros, receive));
            }
        }
        Map<VShardId, SurvivingData.Salvage> copies = data.olderCopies(ownerless);
        ownerless.forEach((vshard, receive) -> adopt(receive, copies.get(vshard)));
        findings.sort(Comparator.comparing(VShardFinding::vshard));
        findings.forEach(found -> assign(found.vshard(), found.group()));
        return findings;
    }

    /// The vShards whose owners group 0 must record.
    Set<VShardId> reassigned() {
        return reassigned;
    }

    private void endPause(GroupId group) {
        ShardRow pause = data.state(group).shards().pause();
        if (pause != null) {
            step(group, new ShardChange.Pause(pause.epoch(), 0));
        }
    }

    /// The group that group 0 names gets the vShard: empty, or with a copy.
    private void adopt(ShardChange.Receive receive, SurvivingData.@Nullable Salvage copy) {
        VShardId vshard = receive.vshard();
        GroupId owner = Objects.requireNonNull(view.routing().groupOf(vshard));
        findings.add(
                copy == null
                        ? new VShardFinding(vshard, owner, 0, null)
                        : new VShardFinding(vshard, owner, copy.certainMicros(), copy.node()));
        if (copy == null
                && row(owner, vshard) == null
                && view.routing().isFirstOwner(owner, vshard)) {
            return;
        }
        release(owner, vshard);
        if (hasGoneBack(owner) && row(owner, vshard) == null) {
            discardStrayRows(owner, vshard, epoch - 1);
        }
        while (step(owner, receive) == ShardAnswer.LATER) {
            data.state(owner).apply(tail(owner).add(Entry.Kind.TICK, Tick.CLEAN_UP.payload()));
        }
        if (copy != null) {
            copy.loads().forEach(load -> require(owner, load));
        }
        require(owner, new ShardChange.Activate(vshard, epoch, 0));
        reassigned.add(vshard);
    }

    private void assign(VShardId vshard, GroupId owner) {
        ShardRow row = row(owner, vshard);
        boolean isChanged =
                !owner.equals(view.routing().groupOf(vshard))
                        || view.vshardMoves().row(vshard) != null
                        || (row == null
                                ? !view.routing().isFirstOwner(owner, vshard)
                                : row.state() != ShardRow.State.OWNED);
        for (GroupId other : tails.keySet()) {
            isChanged |= !other.equals(owner) && release(other, vshard);
        }
        if (row != null && row.state() == ShardRow.State.RECEIVING) {
            require(owner, new ShardChange.Activate(vshard, row.epoch(), 0));
        }
        if (isChanged) {
            reassigned.add(vshard);
        }
        if (!isChanged && row == null) {
            return;
        } // it has never moved
        if (isChanged || hasGoneBack(owner)) {
            require(owner, new ShardChange.Unfreeze(vshard, epoch, ShardChange.Unfreeze.CANCELS));
        }
        for (GroupId other : tails.keySet()) {
            // without a record the group would accept writes that an old view sends there
            if (hasGoneBack(other) && row(other, vshard) == null) {
                discardStrayRows(other, vshard, epoch);
            }
        }
    }

    /// Removes the rows of a vShard from a group that has no record of it. The log of a deposed
    /// leader may have writes to a vShard, but not its arrival.
    private void discardStrayRows(GroupId group, VShardId vshard, long lastEpoch) {
        // the first step only creates the record; the second one removes rows
        require(group, new ShardChange.Discard(vshard, lastEpoch - 1));
        require(group, new ShardChange.Discard(vshard, lastEpoch));
    }

    private boolean hasGoneBack(GroupId group) {
        return data.certainMicros(group) != VShardFinding.COMPLETE;
    }

    /// Makes a group give up what it has of a vShard, under the epoch before the recovery's.
    ///
    /// @return whether it had anything
    private boolean release(GroupId group, VShardId vshard) {
        ShardRow row = row(group, vshard);
        if (row != null && row.state() == ShardRow.State.RECEIVING) {
            require(group, new ShardChange.Discard(vshard, row.epoch()));
            return true;
        }
        if (!data.state(group).owns(vshard)) {
            return false;
        }
        require(group, new ShardChange.Unfreeze(vshard, epoch - 1, 0));
        require(group, new ShardChange.Freeze(vshard, epoch - 1, 1));
        require(group, new ShardChange.HandOver(vshard, epoch - 1, 1));
        return true;
    }

    private @Nullable ShardRow row(GroupId group, VShardId vshard) {
        return data.state(group).shards().row(vshard);
    }

    private LogTail tail(GroupId group) {
        return Objects.requireNonNull(tails.get(group));
    }

    private ShardAnswer step(GroupId group, ShardChange change) {
        Entry entry = tail(group).add(Entry.Kind.SESSION_COMMAND, change.encode());
        return ShardAnswer.decode(
                ((EntryResult.Value) data.state(group).apply(entry).getFirst()).result());
    }

    private void require(GroupId group, ShardChange change) {
        if (step(group, change) != ShardAnswer.DONE) {
            throw new IllegalStateException(
                    "%s refuses %s in state %s"
                            .formatted(group, change, row(group, change.vshard())));
        }
    }
}
