package dev.quorate.node;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ShardChangeSender.ForGroup;
import dev.quorate.node.identity.GroupZero;
import dev.quorate.shard.ShardChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// One moment of the state of all groups together, for a backup. Methods block; meant for virtual
/// threads. Thread-safe.
public final class WholeState {
    private static final Duration REQUEST = Duration.ofSeconds(2);

    private final ShardChangeSender changes;
    private final GroupZero zero;
    private final Scheduler scheduler;

    WholeState(RequestGateway gateway, GroupZero zero) {
        changes = new ShardChangeSender(gateway);
        this.zero = zero;
        scheduler = gateway.scheduler();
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
    /// were answered before that one was sent.
    ///
    /// @param limit when the groups accept writes again in any case
    /// @param action gets the group of each vShard
    /// @throws Failed if a group did not refuse writes for the whole time: the result is worthless,
    ///   and all can be tried again
    public <T> T atOneMoment(Duration limit, Function<List<GroupId>, T> action) {
        MetadataView before = confirmed();
        List<GroupId> owners = owners(before);
        long number = scheduler.randomId();
        long untilMicros = zero.nowMicros() + TimeUnit.NANOSECONDS.toMicros(limit.toNanos());
        long endNanos = scheduler.nanos() + limit.toNanos();
        boolean isPaused = pause(before, number, untilMicros, endNanos);
        boolean wasPaused;
        T result;
        try {
            result = isPaused ? action.apply(owners) : null;
        } finally {
            wasPaused = pause(before, number, 0, endNanos);
        }
        if (result == null || !wasPaused) {
            throw new Failed("the groups could not all be stopped for " + limit + "; try again");
        }
        if (!owners(confirmed()).equals(owners)) {
            throw new Failed("vShards have moved meanwhile; try again");
        }
        return result;
    }

    private boolean pause(MetadataView view, long number, long untilMicros, long endNanos) {
        List<ForGroup> pauses = new ArrayList<>();
        for (GroupInfo info : view.routing().groups()) {
            if (!info.id().equals(GroupId.METADATA)) {
                pauses.add(new ForGroup(info.id(), new ShardChange.Pause(number, untilMicros)));
            }
        }
        return changes.all(pauses, endNanos);
    }

    /// The current metadata.
    MetadataView confirmed() {
        MetadataView view = zero.confirmed(REQUEST);
        if (view == null) {
            throw new Failed("the metadata (group 0) does not answer; try again");
        }
        if (view.version() < ShardChange.VERSION) {
            throw new Failed("this needs cluster version 2: complete the rolling upgrade first");
        }
        return view;
    }

    /// The group of each vShard.
    static List<GroupId> owners(MetadataView view) {
        if (!view.vshardMoves().rows().isEmpty()) {
            throw new Failed("vShards are moving between groups; try again when they have arrived");
        }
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
