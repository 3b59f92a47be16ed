package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.metadata.MetadataEntry.SetClusterSetting;
import dev.quorate.node.ShardChangeSender.ForGroup;
import dev.quorate.node.WholeState.Failed;
import dev.quorate.node.identity.GroupZero;
import dev.quorate.shard.ShardChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Loads a backup into a new cluster. Methods block; meant for virtual threads. Thread-safe.
public final class StateRestore {
    private static final Duration LOADING = Duration.ofSeconds(60);

    /// Name and number of the backup that is being restored; empty after its end.
    private static final String RESTORING = "cluster.restoring";

    /// Name and number of the backup that was restored last.
    private static final String RESTORED = "cluster.restored";

    private final ShardChangeSender changes;
    private final GroupZero zero;
    private final Scheduler scheduler;
    private final WholeState state;
    private final List<VShardId> vshards;

    StateRestore(RequestGateway gateway, GroupZero zero, List<VShardId> vshards) {
        this.vshards = vshards;
        changes = new ShardChangeSender(gateway);
        this.zero = zero;
        scheduler = gateway.scheduler();
        state = new WholeState(gateway, zero);
    }

    /// Begins to load a backup into all vShards. Their clients wait until [#load] has ended.
    ///
    /// An interrupted restore continues when it is repeated.
    ///
    /// @param name of the backup
    /// @param check runs while no group accepts writes; throws if there is data. Not run when a
    ///   restore continues
    /// @return the number under which the vShards are loaded
    /// @throws Failed if the cluster does not answer, or another restore is incomplete
    public long begin(String name, Consumer<List<GroupId>> check) {
        String unfinished = state.confirmed().settings().getOrDefault(RESTORING, "");
        if (!unfinished.isEmpty()) {
            String[] nameAndNumber = unfinished.split(" ", 2);
            if (!nameAndNumber[0].equals(name)) {
                throw new Failed(
                        "the restore of backup %s is incomplete: repeat it, or create a new cluster"
                                .formatted(nameAndNumber[0]));
            }
            return Long.parseLong(nameAndNumber[1]);
        }
        long number = set("");
        boolean areReceiving = state.atOneMoment(LOADING, owners -> receive(owners, number, check));
        if (!areReceiving) {
            throw new Failed("the groups did not all accept a restore; repeat it");
        }
        set(name + " " + number);
        return number;
    }

    private boolean receive(List<GroupId> owners, long number, Consumer<List<GroupId>> check) {
        check.accept(owners);
        List<ForGroup> restores = new ArrayList<>();
        for (VShardId vshard : vshards) {
            ShardChange restore = new ShardChange.Restore(vshard, number);
            restores.add(new ForGroup(owners.get(vshard.value()), restore));
        }
        return changes.all(restores, scheduler.nanos() + LOADING.toNanos() / 2);
    }

    private long set(String restoring) {
        Outcome outcome = zero.propose(new SetClusterSetting(RESTORING, restoring));
        return Outcomes.applied(outcome).at().index();
    }

    /// Loads a vShard, unless it was loaded before the restore was interrupted.
    ///
    /// @param number from [#begin]
    /// @param pieces what was exported
    /// @param stampMicros log time of the saved state: the group's log time is later afterwards
    /// @throws Failed if its group does not answer
    public void load(long number, VShardId vshard, Iterable<Bytes> pieces, long stampMicros) {
        if (isLoading(number, vshard)) {
            load(number, vshard, 0, pieces);
            activate(number, vshard, stampMicros);
        }
    }

    /// Whether a vShard still receives the backup; false after [#activate].
    ///
    /// @throws Failed if its group does not answer
    public boolean isLoading(long number, VShardId vshard) {
        GroupId group = owner(vshard);
        long endNanos = scheduler.nanos() + LOADING.toNanos();
        boolean isLoading = changes.one(group, new ShardChange.Restore(vshard, number), endNanos);
        if (!isLoading) {
            requireInTime(group, vshard, endNanos);
        }
        return isLoading;
    }

    /// Loads a part of a vShard. After an interruption the same pieces must be loaded again, in the
    /// same order.
    ///
    /// @param before number of pieces that were loaded before
    /// @return the number with these
    /// @throws Failed if its group does not answer
    public long load(long number, VShardId vshard, long before, Iterable<Bytes> pieces) {
        GroupId group = owner(vshard);
        long count = before;
        for (Bytes piece : pieces) {
            count++;
            send(group, new ShardChange.Load(vshard, number, 1, count, piece, List.of()));
        }
        return count;
    }

    /// Ends the loading of a vShard: clients can use it.
    ///
    /// @param stampMicros as for [#load]
    /// @throws Failed if its group does not answer
    public void activate(long number, VShardId vshard, long stampMicros) {
        send(owner(vshard), new ShardChange.Activate(vshard, number, stampMicros));
    }

    private GroupId owner(VShardId vshard) {
        return WholeState.owners(zero.view()).get(vshard.value());
    }

    /// Ends the restore after all vShards were loaded.
    public void end() {
        String restored = zero.view().settings().getOrDefault(RESTORING, "");
        Outcomes.applied(zero.propose(new SetClusterSetting(RESTORED, restored)));
        set("");
    }

    /// Names the restore that is incomplete and the last one; changes with each restore.
    public String last() {
        var settings = zero.view().settings();
        return settings.getOrDefault(RESTORING, "") + '/' + settings.getOrDefault(RESTORED, "");
    }

    private void send(GroupId group, ShardChange change) {
        long endNanos = scheduler.nanos() + LOADING.toNanos();
        if (!changes.one(group, change, endNanos)) {
            requireInTime(group, change.vshard(), endNanos);
            throw new Failed(group + " refuses data of " + change.vshard());
        }
    }

    private void requireInTime(GroupId group, VShardId vshard, long endNanos) {
        if (scheduler.nanos() - endNanos >= 0) {
            throw new Failed(
                    "%s does not answer, so %s is not restored yet: repeat the command"
                            .formatted(group, vshard));
        }
    }
}
