package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.service.WatchCursor;
import dev.quorate.internal.service.WatchCursor.Step;
import dev.quorate.internal.service.WatchQuery;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.ServiceAudit;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.service.Change;
import dev.quorate.service.ServiceChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Watches one key with a [WatchCursor], by the routing table of one node. Checks that it gets
/// every change once and in order, and that it ends only if changes can be gone.
final class SimWatcher {
    /// The history of a key may be lost after this many moves of its vShard.
    private static final int MOVES_KEPT = 15;

    private final World world;
    private final SimNode node;
    private final RequestClient requests;
    private final ServiceAudit.Key key;
    private final NavigableSet<Long> expected;
    private final ServiceAudit audit;
    private final WatchCursor cursor;
    private final Prng random;
    private final TreeSet<Long> epochs = new TreeSet<>();
    private RoutingTable routing;
    private long epoch;
    private long lastMicros;
    private boolean hasEnded;

    /// Starts before the first command for the key.
    ///
    /// @param routing the newest one
    SimWatcher(
            World world,
            SimNode node,
            RequestClient requests,
            ServiceAudit audit,
            ServiceAudit.Key key,
            RoutingTable routing) {
        this.world = world;
        this.node = node;
        this.requests = requests;
        this.key = key;
        this.routing = routing;
        this.audit = audit;
        expected = audit.changesOf(key);
        random = world.random.fork();
        epoch = routing.epochOf(key.vshard());
        cursor = new WatchCursor(epoch, 0, key.vshard().value());
    }

    /// Whether it has every change so far, or has ended.
    boolean isUpToDate() {
        return hasEnded || expected.higher(lastMicros) == null;
    }

    /// Counts the moves of the key's vShard.
    void observe(RoutingTable newest) {
        epochs.add(newest.epochOf(key.vshard()));
    }

    /// A node that replays its metadata after a restart has no watches yet, so the epoch only
    /// rises.
    private long ownerEpoch() {
        MetadataView view = node.view();
        if (view != null && view.routing().epochOf(key.vshard()) > routing.epochOf(key.vshard())) {
            routing = view.routing();
        }
        return routing.epochOf(key.vshard());
    }

    void next() {
        execute(cursor.next(ownerEpoch(), /* canFollow= */ true));
    }

    private void execute(Step step) {
        switch (step) {
            case Step.Ask ask ->
                    requests.send(
                            new Poll(ask, Objects.requireNonNull(routing.groupOf(key.vshard()))));
            case Step.Deliver(List<Change> changes, long reached, long _) -> {
                epoch = reached;
                changes.forEach(this::check);
                // a slow consumer lets the key move on
                world.events.after(
                        1 + random.nextLong(random.chance(0.1) ? 1_000_000_000L : 30_000_000L),
                        this::next);
            }
            case Step.Pause(long nanos) -> world.events.after(1 + nanos, this::next);
            case Step.Gone _, Step.Moved _, Step.Refused _ -> {
                hasEnded = true;
                if (!audit.hasDroppedChanges(key.service())
                        && epochs.tailSet(epoch).size() < MOVES_KEPT) {
                    throw world.unsafe(this + " has ended, although its changes are kept: " + step);
                }
            }
        }
    }

    private void check(Change change) {
        if (!ServiceChange.isOne(change)) {
            return;
        }
        Long due = expected.higher(lastMicros);
        if (due == null || due != change.stampMicros()) {
            throw world.unsafe(
                    "%s got the change of log time %d, and not that of %s"
                            .formatted(this, change.stampMicros(), due));
        }
        lastMicros = due;
    }

    @Override
    public String toString() {
        return "the watch of " + key;
    }

    private final class Poll implements RequestClient.Request {
        private final Step.Ask ask;
        private final GroupId group;

        Poll(Step.Ask ask, GroupId group) {
            this.ask = ask;
            this.group = group;
        }

        @Override
        public GroupId group() {
            return group;
        }

        @Override
        public Bytes body() {
            return new WatchQuery(
                            key.service(), key.key(), ask.request(), /* wantsEveryWake= */ true)
                    .encode();
        }

        @Override
        public ReadLevel level() {
            return ask.asksLeader() ? ReadLevel.LINEARIZABLE : ReadLevel.LOCAL;
        }

        @Override
        public @Nullable SessionKey session() {
            return null;
        }

        @Override
        public void answered(NodeId by, Outcome.Applied how) {
            execute(cursor.replied(ask, how, ownerEpoch()));
        }

        @Override
        public boolean takesRejection(Outcome.Rejected refusal) {
            execute(cursor.replied(ask, refusal, ownerEpoch()));
            return true;
        }

        @Override
        public void refused() {
            inDoubt();
        }

        @Override
        public void inDoubt() {
            execute(cursor.replied(ask, new Outcome.Unknown("no reply"), ownerEpoch()));
        }
    }
}
