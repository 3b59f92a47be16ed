package dev.quorate.internal.admin.metrics;

import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.internal.transaction.TransactionStatus.Event;
import dev.quorate.internal.transaction.TransactionStatus.Group;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The metrics of transactions. A node reports those that it coordinates and the locks of the
/// groups that it leads, so sums over all nodes count each once.
final class TransactionMetrics {
    static final List<Metric> ALL =
            List.of(
                    new Metric(
                            "quorate_transactions_total",
                            Metric.Kind.COUNTER,
                            List.of("outcome"),
                            "Transactions and snapshots that this node has coordinated: committed,"
                                + " rejected or unknown. Reads that needed no locks do not count.",
                            TransactionMetrics::outcomes),
                    Metric.gauge(
                            "quorate_transactions_running",
                            "Transactions that this node coordinates now.",
                            from -> from.transactions().running()),
                    counter(
                            "quorate_transaction_attempts_total",
                            "Attempts to lock and commit. Transactions on the same slots share"
                                    + " one.",
                            Event.ATTEMPT),
                    counter(
                            "quorate_transaction_retries_total",
                            "Attempts that were given up and retried.",
                            Event.RETRY),
                    counter(
                            "quorate_transaction_yields_total",
                            "Locks that this node has returned for an older request.",
                            Event.YIELD),
                    counter(
                            "quorate_transaction_locks_abandoned_total",
                            "Locks that this node has ended because their coordinator was gone or"
                                    + " late.",
                            Event.ABANDONED),
                    sum(
                            "quorate_transaction_locks",
                            "Locks in the groups that this node leads.",
                            Group::holderCount),
                    sum(
                            "quorate_transaction_locks_in_doubt",
                            "Write locks among the 100 oldest of each of these groups that wait for"
                                    + " the decision of their home.",
                            TransactionMetrics::inDoubt),
                    Metric.gauge(
                            "quorate_transaction_oldest_lock_seconds",
                            "Age of the oldest lock in these groups; 0 without one.",
                            TransactionMetrics::oldestSeconds),
                    sum(
                            "quorate_transaction_waiters",
                            "Writes, transactions and moves that wait for locks in these groups.",
                            Group::waiterCount),
                    sum(
                            "quorate_transaction_open_commits",
                            "Commits that these groups keep until the other groups have their"
                                    + " writes.",
                            Group::openCount),
                    sum(
                            "quorate_transaction_kept_bytes",
                            "Size of the open commits and staged writes of these groups.",
                            Group::keptBytes));

    private TransactionMetrics() {}

    private static List<Metric.Sample> outcomes(NodeFigures from) {
        return Stream.of(Event.COMMITTED, Event.REJECTED, Event.UNKNOWN)
                .map(event ->
                        Metric.Sample.of(count(from, event), event.name().toLowerCase(Locale.ROOT)))
                .toList();
    }

    private static long inDoubt(Group group) {
        return group.holders().stream()
                .filter(one ->
                        one.grant().attempt().writes()
                                && one.state() == TransactionStatus.State.IN_DOUBT)
                .count();
    }

    private static double oldestSeconds(NodeFigures from) {
        return from.transactions().groups().stream()
                .flatMap(group -> group.holders().stream())
                .mapToDouble(one -> one.nanos() / 1e9)
                .max()
                .orElse(0);
    }

    private static long count(NodeFigures from, Event event) {
        return from.transactions().counts().getOrDefault(event, 0L);
    }

    private static Metric counter(String name, String help, Event event) {
        return Metric.counter(name, help, from -> count(from, event));
    }

    private static Metric sum(String name, String help, ToLongFunction<Group> value) {
        return Metric.gauge(
                name, help, from -> from.transactions().groups().stream().mapToLong(value).sum());
    }
}
