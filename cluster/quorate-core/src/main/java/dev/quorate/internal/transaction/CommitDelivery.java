package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.internal.transaction.TransactionEntry.Close;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// On the leader of a home: finishes the parts of each open commit in their groups, and then closes
/// it (rule R29). One instance per term.
public final class CommitDelivery {
    private static final int CLOSE_MAX = 4096;

    private record Delivery(Attempt attempt, List<Finish> unfinished, long sinceNanos) {}

    private final GroupId group;
    private final TransactionPort port;
    private final Map<Long, Delivery> deliveries = new LinkedHashMap<>();
    private final ArrayDeque<Runnable> retries = new ArrayDeque<>();
    private boolean isClosing;

    /// Continues with the open commits of a table.
    public CommitDelivery(GroupId group, LockTable table, TransactionPort port) {
        this.group = group;
        this.port = port;
        table.openCommits().forEach(this::deliver);
    }

    /// Follows a change of the table.
    public void changed(LockEvent event) {
        if (event instanceof LockEvent.Opened(Commit commit)) {
            deliver(commit);
        } else if (event instanceof LockEvent.Closed(long attempt)) {
            deliveries.remove(attempt);
        }
    }

    private void deliver(Commit commit) {
        Delivery delivery =
                new Delivery(commit.attempt(), new ArrayList<>(commit.parts()), port.nanos());
        deliveries.put(commit.attempt().id(), delivery);
        commit.parts().forEach(part -> finish(delivery, part));
    }

    private void finish(Delivery delivery, Finish part) {
        GroupId target = part.grant().group();
        port.propose(
                target,
                part,
                port.limits().timeoutNanos(port.nanos() - delivery.sinceNanos()),
                outcome -> {
                    // a group is removed only after it has given away all vShards, and so has no
                    // grant
                    if (outcome instanceof Outcome.Applied || port.isRemoved(target)) {
                        delivery.unfinished().remove(part);
                    } else {
                        retries.add(() -> finish(delivery, part));
                    }
                });
    }

    /// Retries what has failed, and closes what is finished.
    ///
    /// @param isUrgent whether a request waits for the `Close`
    public void tick(boolean isUrgent) {
        while (!retries.isEmpty()) {
            retries.remove().run();
        }
        if (isClosing
                || deliveries.isEmpty()
                || !(isUrgent || isDue(deliveries.values().iterator().next()))) {
            return;
        }
        List<Delivery> finished =
                deliveries.values().stream()
                        .filter(one -> one.unfinished().isEmpty())
                        .limit(CLOSE_MAX)
                        .toList();
        if (!finished.isEmpty() && (isUrgent || isDue(finished.getFirst()))) {
            isClosing = true;
            port.propose(
                    group,
                    new Close(finished.stream().map(one -> one.attempt().id()).toList()),
                    port.limits().requestNanos(),
                    _ -> isClosing = false);
        }
    }

    private boolean isDue(Delivery delivery) {
        return port.nanos() - delivery.sinceNanos() >= port.limits().closeNanos();
    }

    /// The oldest open commits.
    public List<TransactionStatus.OpenCommit> describe(long nowNanos) {
        return deliveries.values().stream()
                .limit(TransactionStatus.LISTED_MAX)
                .map(one ->
                        new TransactionStatus.OpenCommit(
                                one.attempt(),
                                one.unfinished().stream()
                                        .map(part -> part.grant().group())
                                        .distinct()
                                        .toList(),
                                nowNanos - one.sinceNanos()))
                .toList();
    }
}
