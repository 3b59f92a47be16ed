package dev.quorate.internal.node.health;

import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.types.GroupId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Finds the groups that keep transactions from ending. Pure.
public final class StuckTransactions {
    /// Shorter delays are part of a failover.
    private static final long STUCK_MILLIS = 3_000;

    private static final int NAMED_MAX = 3;

    /// A transaction that has waited long for a group.
    ///
    /// @param isCommitted whether the group must apply its writes; otherwise it must decide
    public record Wait(long group, boolean isCommitted, long transaction, long millis) {}

    private StuckTransactions() {}

    /// The waits in the groups that a node leads.
    ///
    /// @param owners the group of each vShard
    public static List<Wait> waits(List<TransactionStatus.Group> groups, List<GroupId> owners) {
        List<Wait> waits = new ArrayList<>();
        for (TransactionStatus.Group group : groups) {
            for (TransactionStatus.Holder one : group.holders()) {
                Attempt attempt = one.grant().attempt();
                if (one.state() == TransactionStatus.State.IN_DOUBT
                        && attempt.writes()
                        && !owners.isEmpty()) {
                    waits.add(
                            new Wait(
                                    owners.get(attempt.home().value()).value(),
                                    false,
                                    attempt.id(),
                                    one.nanos() / 1_000_000));
                }
            }
            for (TransactionStatus.OpenCommit one : group.open()) {
                one.unfinished()
                        .forEach(other ->
                                waits.add(
                                        new Wait(
                                                other.value(),
                                                true,
                                                one.attempt().id(),
                                                one.nanos() / 1_000_000)));
            }
        }
        return waits.stream().filter(wait -> wait.millis() >= STUCK_MILLIS).toList();
    }

    /// One problem for each group and kind of wait.
    public static List<Problem> problems(List<Wait> waits, Instant now) {
        Map<Wait, List<Wait>> equal =
                new TreeMap<>(
                        Comparator.comparing(Wait::isCommitted).thenComparingLong(Wait::group));
        waits.forEach(wait -> equal.computeIfAbsent(wait, _ -> new ArrayList<>()).add(wait));
        return equal.values().stream().map(same -> problem(same, now)).toList();
    }

    private static Problem problem(List<Wait> waits, Instant now) {
        Wait first = waits.getFirst();
        List<String> names =
                waits.stream()
                        .map(wait -> HexFormat.of().toHexDigits(wait.transaction()))
                        .distinct()
                        .sorted()
                        .toList();
        String what =
                first.isCommitted()
                        ? "Committed transactions wait until group "
                                + first.group()
                                + " applies their writes"
                        : "Transactions in doubt keep slots locked until group "
                                + first.group()
                                + " decides";
        return Problem.Kind.TRANSACTIONS_IN_DOUBT
                .critical(
                        new GroupId(first.group()),
                        what
                                + ": "
                                + String.join(", ", names.stream().limit(NAMED_MAX).toList())
                                + (names.size() > NAMED_MAX ? " and others." : "."),
                        "Start or repair the nodes of that group; if its majority is permanently"
                                + " lost, run `quorate recover`.")
                .begunAt(now.minusMillis(waits.stream().mapToLong(Wait::millis).max().orElse(0)));
    }
}
