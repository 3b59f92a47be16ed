package dev.quorate.internal.admin.http;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.health.StuckTransactions;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.LockStatusCodec;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The locks of all groups, as their leaders report them: the document at `/v1/transactions`. The
/// lists have the oldest entries of each group, and the counts include all.
///
/// @param unanswered groups whose leader did not reply; their locks are unknown
/// @param problems a message for each group that keeps transactions from ending, with the remedy
public record TransactionsDocument(
        int holderCount,
        int waiterCount,
        int openCommitCount,
        List<LockHolder> holders,
        List<LockWaiter> waiters,
        List<UnfinishedCommit> openCommits,
        List<Long> unanswered,
        List<String> problems) {
    private static final String IN_DOUBT = "in doubt";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /// A lock on slots of one group.
    ///
    /// @param home the group that decides; null for a read lock
    /// @param state `reading`, `running`, `in doubt` or `committed`
    /// @param millis for how long the present leader has seen it
    public record LockHolder(
            long group,
            String transaction,
            long coordinator,
            @Nullable Long home,
            String state,
            long millis,
            String slots) {}

    /// A request that waits for locked slots.
    ///
    /// @param kind `transaction`, `write`, or `move`, which includes a restore
    public record LockWaiter(
            long group, String kind, @Nullable String transaction, long millis, String slots) {}

    /// A committed transaction that its home still keeps.
    ///
    /// @param unfinished groups that have not confirmed their writes
    public record UnfinishedCommit(
            long home, String transaction, long millis, List<Long> unfinished) {}

    /// Asks the leaders of all groups. Blocks for a second at most.
    public static TransactionsDocument of(Quorate node) {
        ClusterView view = node.view();
        Map<Long, CompletableFuture<Outcome>> asked = new TreeMap<>();
        for (ClusterView.Group group : view.groups()) {
            if (!group.id().equals(GroupId.METADATA)) {
                asked.put(
                        group.id().value(),
                        node.group(group.id())
                                .askInternal(
                                        new GroupQuery.LockStatus(),
                                        ReadLevel.LINEARIZABLE,
                                        TIMEOUT,
                                        Reach.FORWARD));
            }
        }
        List<TransactionStatus.Group> groups = new ArrayList<>();
        List<Long> unanswered = new ArrayList<>();
        asked.forEach((id, outcome) -> {
            if (outcome.join() instanceof Outcome.Applied reply) {
                Optional.ofNullable(LockStatusCodec.decode(reply.result())).ifPresent(groups::add);
            } else {
                unanswered.add(id);
            }
        });
        return of(groups, unanswered, view.groupOfVShard());
    }

    /// Combines the replies of the leaders.
    ///
    /// @param owners the group of each vShard
    static TransactionsDocument of(
            List<TransactionStatus.Group> groups, List<Long> unanswered, List<GroupId> owners) {
        List<LockHolder> holders = new ArrayList<>();
        List<LockWaiter> waiters = new ArrayList<>();
        List<UnfinishedCommit> open = new ArrayList<>();
        for (TransactionStatus.Group group : groups) {
            long id = group.id().value();
            group.holders().forEach(one -> holders.add(holder(id, one, owners)));
            group.waiters().forEach(one -> waiters.add(waiter(id, one)));
            for (TransactionStatus.OpenCommit one : group.open()) {
                open.add(
                        new UnfinishedCommit(
                                id,
                                name(one.attempt()),
                                TimeUnit.NANOSECONDS.toMillis(one.nanos()),
                                one.unfinished().stream().map(GroupId::value).toList()));
            }
        }
        return new TransactionsDocument(
                groups.stream().mapToInt(TransactionStatus.Group::holderCount).sum(),
                groups.stream().mapToInt(TransactionStatus.Group::waiterCount).sum(),
                groups.stream().mapToInt(TransactionStatus.Group::openCount).sum(),
                holders,
                waiters,
                open,
                unanswered,
                StuckTransactions.problems(StuckTransactions.waits(groups, owners), Instant.now())
                        .stream()
                        .map(one -> one.sentence() + " " + one.remedy())
                        .toList());
    }

    private static LockHolder holder(
            long group, TransactionStatus.Holder one, List<GroupId> owners) {
        Attempt attempt = one.grant().attempt();
        String state =
                switch (one.state()) {
                    case RUNNING -> "running";
                    case IN_DOUBT -> IN_DOUBT;
                    case COMMITTED -> "committed";
                };
        return new LockHolder(
                group,
                name(attempt),
                attempt.coordinator().value(),
                attempt.writes() ? owners.get(attempt.home().value()).value() : null,
                attempt.writes() ? state : "reading",
                TimeUnit.NANOSECONDS.toMillis(one.nanos()),
                one.grant().slots().toString());
    }

    private static LockWaiter waiter(long group, TransactionStatus.Waiter one) {
        Attempt attempt = one.attempt();
        String plain = one.isMove() ? "move" : "write";
        return new LockWaiter(
                group,
                attempt == null ? plain : "transaction",
                attempt == null ? null : name(attempt),
                TimeUnit.NANOSECONDS.toMillis(one.nanos()),
                one.slots().toString());
    }

    private static String name(Attempt attempt) {
        return HexFormat.of().toHexDigits(attempt.id());
    }
}
