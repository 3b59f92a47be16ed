package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.check.Mismatch;
import dev.quorate.internal.check.CheckEntry;
import dev.quorate.internal.check.CheckMessage;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Question;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.check.CheckMessage.Unable;
import dev.quorate.internal.check.CheckSchedule;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.check.GroupChecker;
import dev.quorate.internal.check.LedGroup;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node's part in the comparison of replicas: runs a [GroupChecker] for each data group that it
/// leads, and passes the questions of leaders to its state machines.
final class ReplicaChecker {
    private static final long IDLE_NANOS = 250_000_000;
    private static final long BUSY_NANOS = 50_000_000;
    private static final long REQUEST_NANOS = 2_000_000_000;

    /// Long enough to catch up, and to apply some commands with a new program.
    private static final long AFTER_RESTART_NANOS = 15_000_000_000L;

    /// Comparisons of states that a node drives at a time; each holds a view on every replica.
    private static final int SCANS_MAX = 8;

    private static final int REMOVALS_MAX = 64;
    private static final int REQUESTS_MAX = 256;

    private final NodeId self;
    private final Turn turn;
    private final MetadataGroup metadata;
    private final Requests requests;
    private final OwnAnswers answers;
    private final ReplicaRegistry registry;
    private final Map<GroupId, Leadership> led = new TreeMap<>();
    private final Set<GroupId> busy = new TreeSet<>();
    private final Set<GroupId> scanning = new TreeSet<>();
    private final Set<GroupId> withoutSpace = new TreeSet<>();
    private final CheckSchedule schedule;
    private long dueNanos;
    private long sweepNanos;
    private int cursor;
    // when the comparison of all groups of this node is requested; null if it is not, or not any
    // more
    private @Nullable Long requestNanos;

    ReplicaChecker(
            NodeId self,
            CoreOptions options,
            Turn turn,
            MetadataGroup metadata,
            Requests requests,
            OwnAnswers answers,
            ReplicaRegistry registry) {
        this.self = self;
        this.turn = turn;
        this.metadata = metadata;
        this.requests = requests;
        this.answers = answers;
        this.registry = registry;
        dueNanos = turn.now().nanos();
        sweepNanos = dueNanos;
        Duration interval = options.checkInterval();
        schedule =
                new CheckSchedule(
                        interval.compareTo(Duration.ofNanos(NodeCore.FOREVER_NANOS)) < 0
                                ? interval.toNanos()
                                : NodeCore.FOREVER_NANOS,
                        dueNanos);
        requestNanos = options.checksAfterStart() ? dueNanos + AFTER_RESTART_NANOS : null;
    }

    /// Any leader takes the requests from group 0.
    private void requestOwnGroups(long now) {
        List<MetadataEntry> all = new ArrayList<>();
        for (GroupReplica replica : registry.all()) {
            if (!replica.id().equals(GroupId.METADATA)
                    && replica.raft().configuration().voters().size() > 1) {
                all.add(CheckTable.requesting(replica.id()));
            }
        }
        requestNanos = null;
        for (int from = 0; from < all.size(); from += REQUESTS_MAX) {
            propose(
                    new MetadataEntry.Batch(
                            all.subList(from, Math.min(all.size(), from + REQUESTS_MAX))),
                    outcome -> {
                        if (!(outcome instanceof Outcome.Applied)) {
                            requestNanos = now + 2 * REQUEST_NANOS;
                        }
                    });
        }
    }

    private boolean isEnabled() {
        return ClusterVersion.isServed(metadata.view().version());
    }

    long nextDeadlineNanos() {
        return isEnabled() ? dueNanos : turn.now().nanos() + NodeCore.FOREVER_NANOS;
    }

    /// Does what is due.
    void wakeup() {
        long now = turn.now().nanos();
        if (now - dueNanos < 0 || !isEnabled()) {
            return;
        }
        if (requestNanos != null && now - requestNanos >= 0) {
            requestOwnGroups(now);
        }
        Set<GroupId> groups = new LinkedHashSet<>(busy);
        groups.addAll(checks().requested());
        if (now - sweepNanos >= 0) {
            sweepNanos = now + IDLE_NANOS;
            sweep(groups);
        }
        groups.forEach(this::advance);
        dueNanos = now + (busy.isEmpty() ? IDLE_NANOS : BUSY_NANOS);
    }

    /// Adds the next few groups, so that thousands of them are not compared in the same turn.
    private void sweep(Set<GroupId> groups) {
        List<GroupReplica> all = registry.all();
        if (cursor >= all.size()) {
            cursor = 0;
            led.keySet().removeIf(id -> registry.find(id) == null);
            removeObsolete();
        }
        long count = Math.ceilDiv(all.size() * IDLE_NANOS, schedule.resultsNanos());
        for (; count > 0 && cursor < all.size(); count--) {
            groups.add(all.get(cursor++).id());
        }
    }

    private void removeObsolete() {
        GroupReplica zero = registry.find(GroupId.METADATA);
        if (zero != null && zero.raft().isLeader()) {
            List<MetadataEntry> removals = checks().obsolete(REMOVALS_MAX);
            if (!removals.isEmpty()) {
                propose(new MetadataEntry.Batch(removals), _ -> {});
            }
        }
    }

    private void advance(GroupId id) {
        busy.remove(id);
        scanning.remove(id);
        GroupReplica replica = registry.find(id);
        if (replica != null && replica.resumeIfSpared(checks())) {
            registry.touched(replica);
        }
        if (replica == null || id.equals(GroupId.METADATA) || !leads(replica)) {
            led.remove(id);
            return;
        }
        Leadership known = led.get(id);
        if (known == null || known.term() != replica.raft().term()) {
            known =
                    new Leadership(
                            replica.raft().term(), new GroupChecker(new Access(replica), schedule));
            led.put(id, known);
        }
        known.checker().advance(scanning.size() < SCANS_MAX);
        if (known.checker().isBusy()) {
            busy.add(id);
        }
        if (known.checker().readsStates()) {
            scanning.add(id);
        }
    }

    /// Whether the replica leads, and has applied all entries of earlier leaders.
    private static boolean leads(GroupReplica replica) {
        return replica.works()
                && replica.applyStopped() == null
                && replica.raft().isLeader()
                && replica.reads().appliedTerm() == replica.raft().term();
    }

    /// A storage engine cannot recover from a full disk while any group has a view of it open.
    void stateRoom(GroupId group, boolean isFull) {
        if (isFull) {
            withoutSpace.add(group);
        } else {
            withoutSpace.remove(group);
        }
    }

    void received(NodeId from, GroupId group, CheckMessage message) {
        switch (message) {
            case Question question -> {
                Finding obstacle = obstacle(registry.find(group));
                if (obstacle == null) {
                    turn.emit(new NodeEffect.Inspect(group, from, question));
                } else {
                    send(from, group, new Response(question, obstacle));
                }
            }
            case Response response -> {
                Leadership known = led.get(group);
                if (known != null) {
                    known.checker().received(from, response);
                }
            }
        }
    }

    private @Nullable Finding obstacle(@Nullable GroupReplica replica) {
        if (replica == null || replica.id().equals(GroupId.METADATA) || !replica.works()) {
            return new Unable("it has no working replica");
        }
        if (replica.awaitsRepair() || !replica.raft().servesReads()) {
            return Stage.REBUILDING;
        }
        if (replica.applyStopped() != null) {
            return new Unable("its state machine has stopped");
        }
        return withoutSpace.isEmpty() ? null : new Unable("its disk is full");
    }

    void send(NodeId to, GroupId group, CheckMessage message) {
        if (to.equals(self)) {
            received(self, group, message);
        } else {
            turn.emit(new NodeEffect.Send(to, new PeerMessage.Check(group, message)));
        }
    }

    private CheckTable checks() {
        return new CheckTable(metadata.view());
    }

    private void propose(MetadataEntry entry, Consumer<Outcome> then) {
        submit(
                GroupId.METADATA,
                Request.Kind.WRITE,
                MetadataCodec.encode(entry),
                Reach.FORWARD,
                then);
    }

    private void submit(
            GroupId group, Request.Kind kind, Bytes payload, Reach reach, Consumer<Outcome> then) {
        long deadlineNanos = turn.now().nanos() + REQUEST_NANOS;
        requests.accept(
                null,
                answers.expect(then),
                new Request.Content(
                        group, kind, ReadLevel.LINEARIZABLE, payload, reach, deadlineNanos));
    }

    private record Leadership(long term, GroupChecker checker) {}

    private final class Access implements LedGroup {
        private final GroupReplica replica;

        Access(GroupReplica replica) {
            this.replica = replica;
        }

        @Override
        public GroupId id() {
            return replica.id();
        }

        @Override
        public Member self() {
            return new Member(self, replica.record().self());
        }

        @Override
        public Moment now() {
            return turn.now();
        }

        @Override
        public Configuration configuration() {
            return replica.raft().configuration();
        }

        @Override
        public long appliedIndex() {
            return replica.raft().appliedIndex();
        }

        @Override
        public CheckTable table() {
            return checks();
        }

        @Override
        public void ask(NodeId node, Question question) {
            send(node, id(), question);
        }

        @Override
        public void append(CheckEntry entry, Consumer<Outcome> then) {
            submit(id(), Request.Kind.SESSION_WRITE, entry.encode(), Reach.REDIRECT, then);
        }

        @Override
        public void commit(MetadataEntry entry, Consumer<Outcome> then) {
            propose(entry, then);
        }

        @Override
        public void transferTo(Member successor) {
            registry.step(replica, new RaftInput.Transfer(successor.replica()));
        }

        @Override
        public void report(List<Mismatch> found) {
            turn.trace(new Trace.ReplicasDiffer(id(), found));
        }
    }
}
