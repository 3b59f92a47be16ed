package dev.quorate.internal.kvsim.transactions;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.transaction.GrantMessage;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Faults that aim at the steps of transactions: late and repeated entries, false suspicions, and
/// crashes right after an entry.
public final class TransactionFaults {
    /// Beyond the time limits of most attempts.
    private static final long LATE_NANOS = 900_000_000;

    public static final List<Class<?>> KINDS =
            List.of(
                    TransactionEntry.Lock.class,
                    TransactionEntry.Stage.class,
                    TransactionEntry.Commit.class,
                    TransactionEntry.Finish.class,
                    TransactionEntry.Close.class,
                    TransactionEntry.Abort.class);

    private final SimProgram program;
    private final SimCluster cluster;
    private final Prng random;
    private final Map<Long, NodeId> coordinators = new HashMap<>();
    private Class<?> slowKind = Void.class;
    private double lateChance;
    private double repeatChance;
    private double suspicionChance;
    private Class<?> fatalKind = Void.class;

    /// Number of messages that are still to be delivered.
    int held;

    TransactionFaults(SimProgram program) {
        this.program = program;
        cluster = program.cluster;
        random = program.random;
    }

    public void disturbMessages(boolean delaysFinish) {
        slowKind = delaysFinish ? TransactionEntry.Finish.class : random.pick(KINDS);
        lateChance = random.pick(List.of(0.0, 0.01, 0.05));
        repeatChance = random.pick(List.of(0.0, 0.05, 0.3));
        suspicionChance = random.pick(List.of(0.0, 0.1, 0.6));
    }

    /// Kills one node after an entry of a random kind.
    public void planKill() {
        fatalKind = random.pick(KINDS);
    }

    void stop() {
        slowKind = Void.class;
        fatalKind = Void.class;
        lateChance = 0;
        repeatChance = 0;
        suspicionChance = 0;
    }

    boolean delays(NodeId from, NodeId to, PeerMessage message) {
        if (message instanceof PeerMessage.AboutGrant(GrantMessage about)
                && about.kind() == GrantMessage.Kind.RUNNING
                && random.chance(suspicionChance)) {
            deliverLate(
                    from,
                    to,
                    new PeerMessage.AboutGrant(
                            new GrantMessage(GrantMessage.Kind.GONE, about.grant())),
                    1);
            return true;
        }
        boolean isSlow = false;
        if (message instanceof PeerMessage.Forward forward
                && forward.kind() == PeerMessage.RequestKind.SESSION_WRITE
                && GroupEntry.decode(forward.payload())
                        instanceof GroupEntry.Transaction(var step)) {
            isSlow = slowKind.isInstance(step);
            if (random.chance(repeatChance)) {
                deliverLate(from, to, message, random.pick(List.of(50_000_000L, LATE_NANOS)));
            }
        } else if (!(message instanceof PeerMessage.Forward
                || message instanceof PeerMessage.Answer
                || message instanceof PeerMessage.AboutGrant)) {
            return false;
        }
        boolean isLate = random.chance(isSlow ? 0.3 : lateChance);
        if (isLate) {
            deliverLate(from, to, message, random.chance(0.15) ? LATE_NANOS : 40_000_000);
        }
        return isLate;
    }

    private void deliverLate(NodeId from, NodeId to, PeerMessage message, long nanosMax) {
        held++;
        cluster.after(
                random.nextLong(nanosMax),
                () -> {
                    held--;
                    if (program.nodes().contains(to)) {
                        cluster.post(to, new NodeInput.Received(from, message));
                    }
                });
    }

    void applying(NodeId node, NodeEffect.Apply apply) {
        if (fatalKind == Void.class
                || !cluster.simulation().leader(apply.group()).equals(Optional.of(node))) {
            return;
        }
        for (Entry entry : apply.entries()) {
            if (GroupEntry.in(entry) instanceof GroupEntry.Transaction(var step)) {
                if (step instanceof TransactionEntry.Lock lock) {
                    coordinators.put(lock.attempt().id(), lock.attempt().coordinator());
                }
                if (fatalKind.isInstance(step) && random.chance(0.3)) {
                    boolean killsLeader = random.nextBoolean();
                    program.count(
                            (killsLeader ? "leader" : "coordinator")
                                    + " killed after "
                                    + fatalKind.getSimpleName());
                    kill(killsLeader ? node : coordinators.getOrDefault(attemptOf(step), node));
                }
            }
        }
    }

    private void kill(NodeId victim) {
        fatalKind = Void.class;
        // before or after the entry's result has left
        cluster.after(
                random.nextLong(2_000_000),
                () -> {
                    cluster.simulation().crash(victim);
                    cluster.retire(victim);
                });
    }

    private static long attemptOf(TransactionEntry step) {
        return switch (step) {
            case TransactionEntry.Lock lock -> lock.attempt().id();
            case TransactionEntry.Stage stage -> stage.grant().attempt();
            case TransactionEntry.Commit commit -> commit.attempt().id();
            case TransactionEntry.Finish finish -> finish.grant().attempt();
            case TransactionEntry.Close close -> close.attempts().getFirst();
            case TransactionEntry.Abort abort -> abort.attempt().id();
        };
    }
}
