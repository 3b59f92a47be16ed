package dev.quorate.peers.queries;

import static dev.quorate.peers.queries.AlternatingRounds.expect;
import static dev.quorate.peers.queries.AlternatingRounds.quantile;

import dev.quorate.node.ClusterView;
import dev.quorate.peers.queries.AlternatingRounds.Medians;
import dev.quorate.peers.queries.RatioLine.RatioLimit;
import dev.quorate.tables.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// The p99 of single-row puts at a fixed rate, with and without saturating queries of the same
/// table. Each put rewrites a row with its own values, so the answers can still be checked.
final class WritesBesideQueries {
    private static final int PUTS_PER_SECOND = 200;
    private static final int QUERY_THREADS =
            Math.max(4, Runtime.getRuntime().availableProcessors());

    private final TableCluster cluster;
    private final SalesTable sales;
    private final int rows;
    private final Consumer<Map<String, Long>> check;
    private final SplittableRandom random = new SplittableRandom(1);
    private long electionsBeside;

    private WritesBesideQueries(TableCluster cluster, int rows) {
        this.cluster = cluster;
        this.rows = rows;
        sales = cluster.sales(rows);
        check = expect(sales.expectedGroups());
    }

    static List<RatioLine> run(TableCluster cluster, AlternatingRounds rounds, int rows) {
        return new WritesBesideQueries(cluster, rows).measure(rounds);
    }

    private List<RatioLine> measure(AlternatingRounds rounds) {
        // the first query after a load flushes the indexes
        check.accept(sales.groups(cluster.queries()));
        long before = terms();
        Medians p99 = rounds.doubled().compare(this::besideQueries, this::putsP99);
        long electionsAlone = terms() - before - electionsBeside;
        String data = RatioLine.size(rows, "rows");
        return List.of(
                new RatioLine(
                        "p99 ms of "
                                + PUTS_PER_SECOND
                                + " puts/s beside "
                                + QUERY_THREADS
                                + " GROUP BY threads, against none",
                        data,
                        p99,
                        RatioLimit.atMost(2),
                        RatioLimit.atMost(3)),
                new RatioLine(
                        "elections beside these threads, against none",
                        data,
                        new Medians((double) electionsBeside, (double) electionsAlone),
                        RatioLimit.NONE,
                        RatioLimit.NONE));
    }

    private long terms() {
        return cluster.node().view().groups().stream().mapToLong(ClusterView.Group::term).sum();
    }

    private double besideQueries(Duration length) {
        long before = terms();
        AtomicBoolean isOver = new AtomicBoolean();
        Runnable querying =
                () -> {
                    while (!isOver.get()) {
                        check.accept(sales.groups(cluster.queries()));
                    }
                };
        List<CompletableFuture<?>> running = new ArrayList<>();
        double p99;
        try (ExecutorService threads = Executors.newFixedThreadPool(QUERY_THREADS)) {
            try {
                for (int i = 0; i < QUERY_THREADS; i++) {
                    running.add(CompletableFuture.runAsync(querying, threads));
                }
                p99 = putsP99(length);
            } finally {
                isOver.set(true);
            }
        }
        running.forEach(CompletableFuture::join);
        electionsBeside += terms() - before;
        return p99;
    }

    /// An open loop: each latency counts from the time at which the put was due.
    private double putsP99(Duration length) {
        long interval = TimeUnit.SECONDS.toNanos(1) / PUTS_PER_SECOND;
        List<CompletableFuture<Double>> puts = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            long start = System.nanoTime();
            for (long offset = 0; offset < length.toNanos(); offset += interval) {
                long due = start + offset;
                Row row = sales.row(random.nextInt(rows));
                while (due - System.nanoTime() > 0) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                puts.add(
                        CompletableFuture.supplyAsync(
                                () -> {
                                    cluster.client().put(sales.table(), row);
                                    return (System.nanoTime() - due) / 1e6;
                                },
                                threads));
            }
        }
        return quantile(puts.stream().mapToDouble(CompletableFuture::join).toArray(), 0.99);
    }
}
