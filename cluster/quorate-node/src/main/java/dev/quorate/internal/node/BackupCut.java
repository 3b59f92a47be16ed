package dev.quorate.internal.node;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.node.ShardChangeSender.ForGroup;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.node.Quorate;
import dev.quorate.node.Shards;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One moment of the state of all groups together, for a backup. Methods block; meant for virtual
/// threads. Thread-safe.
public final class BackupCut {
    private static final Duration REQUEST = Duration.ofSeconds(2);
    private static final String UNAVAILABLE =
            ", and all groups are needed: see `quorate health`, and try again";

    private final ShardChangeSender changes;
    private final GroupZero zero;
    private final Scheduler scheduler;
    private final TransactionRunner runner;

    BackupCut(RequestGateway gateway, GroupZero zero, Shards shards) {
        runner = Objects.requireNonNull(TransactionRunner.of(shards));
        changes = new ShardChangeSender(gateway);
        this.zero = zero;
        scheduler = gateway.scheduler();
    }

    /// The instance of a node, for Quorate's own backups.
    public static BackupCut of(Quorate node) {
        return node.internal().newBackupCut();
    }

    /// The moment could not be held, or a state could not be loaded; the message says why.
    public static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /// Creates the failure.
        public Failed(String sentence) {
            super(sentence);
        }
    }

    /// The present time as leaders stamp entries, in microseconds since the epoch.
    public long nowMicros() {
        return zero.nowMicros();
    }

    /// Runs an action while no group accepts writes, whichever node leads it. Clients repeat their
    /// writes meanwhile by themselves.
    ///
    /// What the action reads is one consistent state: if it contains a write, it contains all that
    /// were answered before that one was sent. It contains each transaction completely or not at
    /// all.
    ///
    /// vShards may be moving; none is handed over meanwhile.
    ///
    /// @param limit when the groups accept writes again in any case; machines with transactions let
    ///   writes wait for 3 seconds at most
    /// @param action gets the group of each vShard
    /// @throws Failed if a group did not refuse writes for the whole time: the result is worthless,
    ///   and all can be tried again
    public <T> T atOneMoment(Duration limit, Function<List<GroupId>, T> action) {
        MetadataView before = confirmed();
        requireNoRestore(before, before);
        Set<GroupId> groups = new TreeSet<>(locate(before));
        // ends a pause that never began: if a group is down, the others are not stopped in vain
        changes.decided(pauses(groups, scheduler.randomId(), 0), REQUEST, UNAVAILABLE);
        T result = locked(groups, limit, action);
        if (result == null) {
            throw new Failed("the groups could not all be stopped for " + limit + "; try again");
        }
        requireNoRestore(before, confirmed());
        return result;
    }

    /// Runs the action in a snapshot: a pause could begin between the parts of a transaction.
    ///
    /// @return null if a lock has ended early
    private <T> @Nullable T locked(
            Set<GroupId> groups, Duration limit, Function<List<GroupId>, T> action) {
        HeldSnapshot snapshot = new HeldSnapshot(runner, scheduler, limit, REQUEST);
        List<GroupId> owners = snapshot.await();
        if (owners == null) {
            return paused(groups, limit, action);
        }
        boolean wasHeld;
        T result;
        try {
            result = action.apply(owners);
        } finally {
            wasHeld = snapshot.release();
        }
        return wasHeld ? result : null;
    }

    /// @return null if a pause has ended early
    private <T> @Nullable T paused(
            Set<GroupId> groups, Duration limit, Function<List<GroupId>, T> action) {
        long number = scheduler.randomId();
        long untilMicros = zero.nowMicros() + TimeUnit.NANOSECONDS.toMicros(limit.toNanos());
        long endNanos = scheduler.nanos() + limit.toNanos();
        boolean wasPaused;
        T result;
        try {
            result =
                    areDone(pauses(groups, number, untilMicros), endNanos)
                            ? action.apply(ownersAmong(groups))
                            : null;
        } finally {
            wasPaused = areDone(pauses(groups, number, 0), endNanos);
        }
        return wasPaused ? result : null;
    }

    private static List<ForGroup> pauses(Set<GroupId> groups, long number, long untilMicros) {
        return groups.stream()
                .map(group -> new ForGroup(group, new ShardChange.Pause(number, untilMicros)))
                .toList();
    }

    private boolean areDone(List<ForGroup> steps, long endNanos) {
        return changes.all(steps, endNanos).stream().allMatch(ShardAnswer.DONE::equals);
    }

    private static void requireNoRestore(MetadataView before, MetadataView now) {
        ClosedState closed = ClosedState.withData(now);
        if (closed != null) {
            throw new Failed(closed.refusal());
        }
        RestoreState restore = RestoreState.in(now.settings());
        if (restore != null) {
            throw new Failed(restore.refusal());
        }
        if (!Objects.equals(
                before.settings().get(RestoreState.LAST), now.settings().get(RestoreState.LAST))) {
            throw new Failed("a backup was restored meanwhile; try again");
        }
    }

    /// The group of each vShard, while these groups are paused and so hand nothing over.
    private List<GroupId> ownersAmong(Set<GroupId> paused) {
        List<GroupId> owners = locate(confirmed());
        if (!paused.containsAll(owners)) {
            throw new Failed("vShards have moved meanwhile; try again");
        }
        return owners;
    }

    /// The group that has each vShard. Group 0 learns of a hand-over only later, so the sources of
    /// moves are asked.
    private List<GroupId> locate(MetadataView view) {
        List<VShardMoves.Row> moves = view.vshardMoves().rows();
        List<ForGroup> questions =
                moves.stream()
                        .map(move ->
                                new ForGroup(
                                        move.source(),
                                        new ShardChange.Locate(move.vshard(), move.epoch())))
                        .toList();
        return afterHandOvers(
                owners(view), moves, changes.decided(questions, REQUEST, UNAVAILABLE));
    }

    /// The owners that group 0 has recorded, corrected by the replies of the sources to `Locate`.
    static List<GroupId> afterHandOvers(
            List<GroupId> recorded, List<VShardMoves.Row> moves, List<ShardAnswer> answers) {
        List<GroupId> owners = new ArrayList<>(recorded);
        for (int i = 0; i < moves.size(); i++) {
            if (answers.get(i) == ShardAnswer.REFUSED) {
                owners.set(moves.get(i).vshard().value(), moves.get(i).target());
            }
        }
        return owners;
    }

    /// This node's view of group 0, which may be old.
    public MetadataView view() {
        return zero.view();
    }

    /// The current metadata.
    ///
    /// @throws Failed if group 0 does not reply
    public MetadataView confirmed() {
        MetadataView view = zero.confirmed(REQUEST);
        if (view == null) {
            throw new Failed("the metadata (group 0) does not answer; try again");
        }
        if (!ClusterVersion.isServed(view.version())) {
            throw new Failed(Upgrade.whyNotServed(view));
        }
        return view;
    }

    /// The state of a standby or a hand-over.
    public ClosedStates closedStates() {
        return new ClosedStates(zero);
    }

    /// The group of each vShard according to group 0.
    public static List<GroupId> owners(MetadataView view) {
        List<GroupId> owners = new ArrayList<>();
        for (int vshard = 0; vshard < VShardId.COUNT; vshard++) {
            GroupId owner = view.routing().groupOf(new VShardId(vshard));
            if (owner == null) {
                throw new Failed("the cluster is not founded yet");
            }
            owners.add(owner);
        }
        return owners;
    }
}
