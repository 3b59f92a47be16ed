package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.internal.transaction.TransactionAnswer.Verdict;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node whose proposals the test answers. vShard n belongs to group n + 1.
final class RecordingPort implements TransactionPort {
    record Proposal(GroupId group, TransactionEntry entry, Consumer<Outcome> answered) {
        void answer(Verdict verdict) {
            answer(TransactionAnswer.of(verdict));
        }

        void answer(TransactionAnswer answer) {
            answered.accept(
                    new Outcome.Applied(
                            group,
                            new LogPosition(1, 1),
                            900,
                            Outcome.Served.WRITTEN,
                            answer.encode()));
        }

        void fail() {
            answered.accept(new Outcome.Unknown(group + " is silent"));
        }

        GrantId grant(long index) {
            answer(new TransactionAnswer(Verdict.DONE, index, index, 0, List.of()));
            Lock lock = (Lock) entry;
            return new GrantId(group, index, lock.attempt().id(), lock.number());
        }
    }

    final ArrayDeque<Proposal> proposals = new ArrayDeque<>();
    final List<GrantMessage> messages = new ArrayList<>();
    final List<GroupId> leaderless = new ArrayList<>();
    long nanos;
    boolean hearsOthers;

    /// The open proposals, such as `Lock g1`.
    List<String> open() {
        return proposals.stream()
                .map(one -> one.entry().getClass().getSimpleName() + " " + one.group())
                .toList();
    }

    Proposal next() {
        return proposals.remove();
    }

    @Override
    public TransactionLimits limits() {
        return new TransactionLimits(
                8, 1_000, 90, 1_000, 1_000, 100_000_000, 500_000_000, 2_000_000_000);
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public long wallMicros() {
        return nanos / 1_000;
    }

    @Override
    public GroupId ownerOf(VShardId vshard) {
        return new GroupId(vshard.value() + 1L);
    }

    @Override
    public boolean hasLeader(GroupId group) {
        return !leaderless.contains(group);
    }

    @Override
    public boolean hasHeard(NodeId node, long sinceNanos) {
        return hearsOthers;
    }

    @Override
    public boolean isRemoved(GroupId group) {
        return group.value() == 9;
    }

    @Override
    public Outcome.@Nullable Rejected refusalOf(Bytes command) {
        return null;
    }

    @Override
    public void propose(
            GroupId group, TransactionEntry entry, long timeoutNanos, Consumer<Outcome> answered) {
        proposals.add(new Proposal(group, TransactionEntry.decode(entry.encode()), answered));
    }

    @Override
    public BooleanSupplier proposeAwaitingResult(
            GroupId group, TransactionEntry entry, long timeoutNanos, Consumer<Outcome> answered) {
        propose(group, entry, timeoutNanos, answered);
        return () -> false;
    }

    @Override
    public void send(NodeId to, GrantMessage message) {
        messages.add(message);
    }

    @Override
    public void count(TransactionStatus.Event event, int times) {}
}
