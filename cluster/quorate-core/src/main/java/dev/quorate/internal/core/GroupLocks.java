package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transaction.CommitDelivery;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.GrantMessage;
import dev.quorate.internal.transaction.GrantMonitor;
import dev.quorate.internal.transaction.LockEvent;
import dev.quorate.internal.transaction.LockGate;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.types.SlotSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The core's copy of one replica's locks, and what the replica does with them while it leads.
final class GroupLocks implements LockGate.Listener<Request> {
    private record Leading(
            long term, LockGate<Request> gate, GrantMonitor monitor, CommitDelivery delivery) {}

    private final GroupReplica group;
    private final NodeTransactions node;
    private final Requests requests;
    private LockTable table = new LockTable(List.of());
    private @Nullable Leading leading;

    GroupLocks(GroupReplica group, NodeTransactions node, Requests requests) {
        this.group = group;
        this.node = node;
        this.requests = requests;
    }

    /// Whether there is nothing to watch.
    boolean isIdle() {
        return (table.isEmpty() || !group.works())
                && (leading == null || leading.gate().waiting().isEmpty());
    }

    /// Follows the replica's role.
    private @Nullable Leading leading() {
        boolean leads = group.works() && group.raft().isLeader();
        if (leading != null && (!leads || leading.term() != group.raft().term())) {
            resign();
        }
        if (leading == null && leads) {
            leading =
                    new Leading(
                            group.raft().term(),
                            new LockGate<>(table),
                            new GrantMonitor(group.id(), table, node, node.silenceNanos()),
                            new CommitDelivery(group.id(), table, node));
        }
        return leading;
    }

    private void resign() {
        if (leading != null) {
            leading.gate().waiting().forEach(requests::retry);
            leading = null;
        }
    }

    void changed(NodeInput.LocksChanged change) {
        if (change.isWhole()) {
            resign();
            table = new LockTable(List.of());
        }
        Leading now = leading();
        for (LockEvent event : change.events()) {
            table.apply(event);
            if (now != null) {
                now.monitor().changed(event);
                now.delivery().changed(event);
            }
        }
        node.changed(this);
    }

    void applied(long index) {
        if (leading != null && leading.gate().applied(index)) {
            node.changed(this);
        }
    }

    void replied(GrantMessage reply) {
        if (leading != null) {
            leading.monitor().replied(reply);
        }
    }

    /// On the leader: proposes a step of a transaction, or a write that has met a lock; now or when
    /// its slots are free.
    void propose(Request request) {
        TransactionEntry entry = request.transaction();
        Lock lock = entry instanceof Lock asked ? asked : null;
        long keptMax = keptBytesMax();
        if ((lock != null && lock.attempt().writes() && table.keptBytes() > keptMax)
                || (entry instanceof Stage
                        && table.keptBytes() > keptMax + node.limits().writeBytesMax())) {
            requests.answer(
                    request,
                    new Outcome.Rejected(
                            Code.OVERLOADED,
                            Retry.LATER,
                            /* leader= */ null,
                            "%s keeps %d bytes of unfinished transactions; see `quorate transactions`"
                                    .formatted(group.id(), table.keptBytes())));
            return;
        }
        LockGate<Request> gate = Objects.requireNonNull(leading()).gate();
        if (lock != null) {
            request.needs(new LockGate.Need(lock.slots(), lock.attempt().age(), lock, null));
        }
        LockGate.Need need = request.need();
        if (need == null) {
            append(request);
        } else {
            request.gated();
            gate.enter(request, need, node.nanos());
        }
        node.changed(this);
    }

    private long keptBytesMax() {
        return node.limits().keptBytesMax() * group.share();
    }

    void forget(Request request) {
        if (leading != null) {
            leading.gate().leave(request);
        }
    }

    /// Why a request waits at the gate.
    String obstacleOf(Request request) {
        LockSet locks = Objects.requireNonNull(request.need()).locks();
        SlotSet slots = locks.slots();
        List<Grant> holders = table.holders(locks);
        return (holders.isEmpty()
                        ? "other transactions use slots " + slots
                        : holders.getFirst().attempt()
                                + (holders.getFirst().locks().isWhole()
                                        ? " has locked slot "
                                        : " has locked keys in slot ")
                                + holders.getFirst().slots().intersection(slots).first())
                + " in "
                + group.id()
                + "; see `quorate transactions`";
    }

    /// Appends the requests whose slots are free.
    void admit() {
        Leading now = leading();
        if (now != null && !now.gate().waiting().isEmpty()) {
            now.gate().admit(this, node.nanos());
        }
    }

    @Override
    public void append(Request request) {
        if (!group.works() || !group.raft().takesProposals()) {
            requests.retry(request);
            return;
        }
        group.propose(request);
        node.touched(group);
        TransactionEntry entry = request.transaction();
        if (entry != null && leading != null && request.stage() == Request.Stage.PROPOSED) {
            leading.gate().appended(request.position().index(), entry);
        }
    }

    @Override
    public SlotSet reserved() {
        return group.reservedSlots();
    }

    /// A slot is not reserved any more.
    void released() {
        node.changed(this);
    }

    @Override
    public void blocks(Grant grant, boolean shouldYield) {
        Objects.requireNonNull(leading).monitor().blocks(grant, shouldYield);
    }

    @Override
    public long sinceNanos(Grant grant) {
        return Objects.requireNonNull(leading).monitor().sinceNanos(grant);
    }

    void tick() {
        admit();
        Leading now = leading;
        if (now != null && node.hasRouting()) {
            now.monitor().tick();
            now.delivery()
                    .tick(now.gate().holdsBackMove() || table.keptBytes() > keptBytesMax() / 2);
        }
    }

    /// Null unless the replica leads.
    TransactionStatus.@Nullable Group describe(long nowNanos) {
        return leading == null || isIdle()
                ? null
                : new TransactionStatus.Group(
                        group.id(),
                        table.grants().size(),
                        leading.gate().waiting().size(),
                        table.openCommits().size(),
                        table.keptBytes(),
                        leading.monitor().describe(nowNanos),
                        leading.gate().describe(nowNanos),
                        leading.delivery().describe(nowNanos));
    }
}
