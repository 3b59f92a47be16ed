package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.transaction.CoordinatorEffect;
import dev.quorate.internal.transaction.CoordinatorInput;
import dev.quorate.internal.transaction.GrantMessage;
import dev.quorate.internal.transaction.TransactionCoordinator;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.transaction.TransactionLimits;
import dev.quorate.internal.transaction.TransactionPort;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.internal.transaction.TransactionStatus.Event;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Connects the coordinator of a node and the locks of its replicas with requests, peers and time.
final class NodeTransactions implements TransactionPort {
    private static final long TICK_NANOS = 10_000_000;
    private static final Outcome NO_ROUTING =
            new Outcome.Rejected(
                    Code.NO_LEADER,
                    Retry.LATER,
                    /* leader= */ null,
                    "this node has not loaded the cluster's groups yet");

    /// What transactions use of the node.
    record Parts(
            Turn turn,
            MetadataGroup metadata,
            GroupDirectory directory,
            Requests requests,
            OwnAnswers answers,
            RequestCheck check) {}

    private final NodeConfig config;
    private final Parts parts;
    private final Turn turn;
    private final TransactionCoordinator coordinator;
    private final Map<Event, Long> counts = new EnumMap<>(Event.class);

    // proposals and replies, which must not run in the middle of a step of a replica or of their
    // sender
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();
    private final LinkedHashSet<GroupLocks> changed = new LinkedHashSet<>();
    private final Set<GroupLocks> watched = new LinkedHashSet<>();
    private final Map<NodeId, Long> heardNanos = new HashMap<>();
    private final TransactionLimits limits;
    private long tickNanos;

    NodeTransactions(
            NodeConfig config, TransactionLimits limits, RandomGenerator random, Parts parts) {
        this.limits = limits;
        this.config = config;
        this.parts = parts;
        turn = parts.turn();
        tickNanos = turn.now().nanos();
        coordinator =
                new TransactionCoordinator(
                        config.self(),
                        this,
                        random,
                        effect -> parts.turn().emit(new NodeEffect.Transact(effect)));
    }

    void take(CoordinatorInput input) {
        Outcome refusal = refusal();
        if (refusal != null && input instanceof CoordinatorInput.Begin begin) {
            turn.emit(
                    new NodeEffect.Transact(
                            new CoordinatorEffect.Done(List.of(begin.job()), refusal)));
        } else {
            coordinator.take(input);
        }
    }

    private @Nullable Outcome refusal() {
        if (!hasRouting()) {
            return NO_ROUTING;
        }
        return Upgrade.rejection(parts.metadata().view());
    }

    void locksChanged(GroupReplica group, NodeInput.LocksChanged change) {
        GroupLocks locks = group.locks();
        if (locks == null) {
            locks = new GroupLocks(group, this, parts.requests());
            group.locks(locks);
        }
        locks.changed(change);
    }

    void drain(GroupId group, int slot) {
        coordinator.drain(group, slot);
    }

    /// Any message has arrived.
    void heard(NodeId from) {
        if (!watched.isEmpty()) {
            heardNanos.put(from, nanos());
        }
    }

    void received(NodeId from, GrantMessage message) {
        switch (message.kind()) {
            case YIELD, PROBE -> coordinator.received(from, message);
            case RUNNING, GONE -> {
                GroupReplica group = parts.directory().hosted(message.grant().group());
                if (group != null && group.locks() != null) {
                    group.locks().replied(message);
                }
            }
        }
    }

    /// The gate of a replica must look at its waiters in this turn.
    void changed(GroupLocks locks) {
        if (!locks.isIdle() && changed.add(locks)) {
            watched.add(locks);
        }
    }

    void touched(GroupReplica group) {
        parts.directory().touched(group);
    }

    long nextDeadlineNanos() {
        return watched.isEmpty() && coordinator.running() == 0
                ? nanos() + NodeCore.FOREVER_NANOS
                : tickNanos;
    }

    void wakeup() {
        if (nanos() - tickNanos >= 0) {
            tickNanos = nanos() + TICK_NANOS;
            coordinator.tick();
            List.copyOf(watched).forEach(GroupLocks::tick);
            watched.removeIf(GroupLocks::isIdle);
        }
    }

    /// Whether [#flush] has something to do.
    boolean hasWork() {
        return !deferred.isEmpty() || !changed.isEmpty();
    }

    void flush() {
        do {
            while (!deferred.isEmpty()) {
                deferred.remove().run();
            }
            coordinator.flush();
            while (deferred.isEmpty() && !changed.isEmpty()) {
                changed.removeFirst().admit();
            }
        } while (hasWork());
    }

    int queued() {
        return coordinator.queued();
    }

    TransactionStatus status() {
        return new TransactionStatus(
                coordinator.running(),
                Collections.unmodifiableMap(new EnumMap<>(counts)),
                watched.stream()
                        .map(locks -> locks.describe(nanos()))
                        .filter(Objects::nonNull)
                        .toList());
    }

    long silenceNanos() {
        return config.timing().election().toNanos();
    }

    boolean hasRouting() {
        return parts.metadata().founded();
    }

    @Override
    public TransactionLimits limits() {
        return limits;
    }

    @Override
    public long nanos() {
        return turn.now().nanos();
    }

    @Override
    public long wallMicros() {
        return turn.correctedMicros();
    }

    @Override
    public GroupId ownerOf(VShardId vshard) {
        // while the node has no routing table, propose() refuses requests to group 0
        return Objects.requireNonNullElse(
                parts.metadata().view().routing().groupOf(vshard), GroupId.METADATA);
    }

    /// Only a replica knows for certain that there is no leader.
    @Override
    public boolean hasLeader(GroupId group) {
        GroupReplica here = parts.directory().hosted(group);
        return here == null || here.leader() != null;
    }

    @Override
    public boolean hasHeard(NodeId node, long sinceNanos) {
        return node.equals(config.self())
                || heardNanos.getOrDefault(node, sinceNanos) - sinceNanos > 0;
    }

    @Override
    public boolean isRemoved(GroupId group) {
        return parts.directory().wasRemoved(group);
    }

    @Override
    public Outcome.@Nullable Rejected refusalOf(Bytes command) {
        return parts.check().refusalOfCommand(command, parts.metadata().view().version());
    }

    @Override
    public void propose(
            GroupId group, TransactionEntry entry, long timeoutNanos, Consumer<Outcome> answered) {
        propose(group, entry, timeoutNanos, /* awaitsResult= */ false, answered);
    }

    @Override
    public BooleanSupplier proposeAwaitingResult(
            GroupId group, TransactionEntry entry, long timeoutNanos, Consumer<Outcome> answered) {
        return propose(group, entry, timeoutNanos, /* awaitsResult= */ true, answered);
    }

    private BooleanSupplier propose(
            GroupId group,
            TransactionEntry entry,
            long timeoutNanos,
            boolean awaitsResult,
            Consumer<Outcome> answered) {
        if (group.equals(GroupId.METADATA)) {
            deferred.add(() -> answered.accept(NO_ROUTING));
            return () -> false;
        }
        Queue<Outcome> undelivered = new ArrayDeque<>(1);
        long id =
                parts.answers()
                        .expect(outcome -> {
                            undelivered.add(checked(outcome));
                            deferred.add(() -> answered.accept(undelivered.remove()));
                        });
        Request.Content content =
                new Request.Content(
                        group,
                        Request.Kind.SESSION_WRITE,
                        ReadLevel.LINEARIZABLE,
                        entry.encode(),
                        Reach.FORWARD,
                        nanos() + timeoutNanos,
                        awaitsResult);
        deferred.add(() -> parts.requests().accept(null, id, content));
        // a tick can run between the arrival of the reply and its delivery
        return () -> parts.requests().isExtended(id) || !undelivered.isEmpty();
    }

    /// An entry that a machine had applied before it was reopened has no result.
    private static Outcome checked(Outcome outcome) {
        return outcome instanceof Outcome.Applied applied && applied.result().isEmpty()
                ? new Outcome.Unknown(applied.group() + " has lost the reply")
                : outcome;
    }

    @Override
    public void send(NodeId to, GrantMessage message) {
        if (to.equals(config.self())) {
            deferred.add(() -> received(to, message));
        } else {
            turn.emit(new NodeEffect.Send(to, new PeerMessage.AboutGrant(message)));
        }
    }

    @Override
    public void count(Event event, int times) {
        counts.merge(event, (long) times, Long::sum);
    }
}
