package dev.quorate.bench;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.backups.jobs.BackupJobs;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/// `quorate bench standby`: the lag of a standby at a third of its source's highest rate, and the
/// time of a promotion with little and much data. Both clusters have three nodes in this JVM, and
/// share a directory.
public final class StandbyBench {
    private static final String USAGE =
            "usage: quorate bench standby lag [SECONDS] | promotion [MIB]";
    private static final int GROUPS = 16;
    private static final int KEYS = 100_000;
    private static final int OUTSTANDING = 256;
    private static final int SMALL_BYTES = 128;
    private static final int LARGE_BYTES = 32 << 10;
    private static final int PARTS = 5;
    private static final Duration WARM_UP = Duration.ofSeconds(40);
    private static final Duration TURN = Duration.ofSeconds(15);
    private static final Duration LIMIT = Duration.ofMinutes(30);

    record Put(String text) implements Write<Boolean> {}

    private static final Entity<String> TEXT =
            Entity.of("text", "")
                    .onWrite(
                            Put.class,
                            (text, put) -> {
                                text.set(put.text());
                                return true;
                            });

    private StandbyBench() {}

    /// A cluster with the jobs of its first node.
    private record Site(TestCluster cluster, BackupJobs jobs) implements AutoCloseable {
        static Site start(Path directory) throws IOException {
            TestCluster cluster =
                    TestCluster.start(directory, GROUPS, Map.of(), _ -> Entities.of(TEXT));
            return new Site(
                    cluster, new BackupJobs(cluster.node(1), _ -> null, cluster.directory(1)));
        }

        Quorate node() {
            return cluster.node(1);
        }

        void awaitJob() {
            await(() -> !jobs.progress().isRunning());
            if (jobs.progress().state().equals("failed")) {
                throw new IllegalStateException(jobs.progress().sentence());
            }
        }

        void archiveIn(Path archive) throws IOException {
            jobs.archive(archive);
            awaitJob();
        }

        void follow(Path archive) {
            jobs.follow(TargetAddress.of(archive));
            awaitJob();
            await(() ->
                    node().internal().closed() instanceof StandbyState state && state.isWhole());
        }

        double lagSeconds() {
            return ((StandbyState) Objects.requireNonNull(node().internal().closed()))
                            .lagMicros(node().internal().clusterMicros())
                    / 1e6;
        }

        @Override
        public void close() {
            jobs.close();
            cluster.close();
        }
    }

    /// Runs the benchmark.
    public static void main(String[] args) throws IOException {
        if (args.length < 1
                || args.length > 2
                || !args[0].matches("lag|promotion")
                || (args.length == 2 && !args[1].matches("[1-9]\\d{1,4}"))) {
            System.err.println(USAGE);
            System.exit(2);
        }
        Path directory = Files.createTempDirectory("quorate-bench");
        try {
            if (args[0].equals("lag")) {
                lag(directory, args.length == 2 ? Integer.parseInt(args[1]) : 600);
            } else {
                for (int mebibytes :
                        List.of(10, args.length == 2 ? Integer.parseInt(args[1]) : 1_024)) {
                    promotion(Files.createTempDirectory(directory, "size"), mebibytes);
                }
            }
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    private static void await(BooleanSupplier condition) {
        for (long endNanos = System.nanoTime() + LIMIT.toNanos();
                !condition.getAsBoolean();
                LockSupport.parkNanos(2_000_000)) {
            if (System.nanoTime() - endNanos > 0) {
                throw new IllegalStateException("no progress within " + LIMIT);
            }
        }
    }

    /// Writes random text to one key after the other.
    ///
    /// @param rate the most per second
    /// @return the number of writes
    private static long write(Quorate node, int bytes, double rate, LongPredicate goesOn) {
        int outstanding = bytes == SMALL_BYTES ? OUTSTANDING : OUTSTANDING / 16;
        Semaphore free = new Semaphore(outstanding);
        AtomicLong failures = new AtomicLong();
        byte[] random = new byte[bytes * 3 / 4];
        long begunNanos = System.nanoTime();
        long count = 0;
        for (; goesOn.test(count); count++) {
            if (count % 16 == 0) {
                LockSupport.parkNanos(begunNanos + (long) (count * 1e9 / rate) - System.nanoTime());
            }
            free.acquireUninterruptibly();
            ThreadLocalRandom.current().nextBytes(random);
            var _ =
                    node.entity(TEXT, "k" + count % KEYS)
                            .withDeadline(Duration.ofMinutes(2))
                            .askAsync(new Put(Base64.getEncoder().encodeToString(random)))
                            .whenComplete((_, failure) -> {
                                failures.addAndGet(failure == null ? 0 : 1);
                                free.release();
                            });
        }
        free.acquireUninterruptibly(outstanding);
        return count - failures.get();
    }

    private static double rateFor(Quorate node, Duration time, double rate, Runnable each) {
        long begunNanos = System.nanoTime();
        long count =
                write(
                        node,
                        SMALL_BYTES,
                        rate,
                        _ -> {
                            each.run();
                            return System.nanoTime() - begunNanos < time.toNanos();
                        });
        return count * 1e9 / (System.nanoTime() - begunNanos);
    }

    private static void lag(Path directory, int seconds) throws IOException {
        Path archive = directory.resolve("archive");
        try (Site source = Site.start(directory.resolve("source"))) {
            source.archiveIn(archive);
            var _ = rateFor(source.node(), WARM_UP, Double.MAX_VALUE, () -> {});
            double highest = rateFor(source.node(), TURN, Double.MAX_VALUE, () -> {});
            IO.println(
                    String.format(
                            Locale.ROOT,
                            "highest rate, with the archive   %,7.0f per second",
                            highest));
            try (Site standby = Site.start(directory.resolve("standby"))) {
                standby.follow(archive);
                await(() -> standby.lagSeconds() == 0);
                var _ = rateFor(source.node(), TURN, highest / 3, () -> {});
                for (int part = 1; part <= PARTS; part++) {
                    DoubleSummaryStatistics lag = new DoubleSummaryStatistics();
                    double rate =
                            rateFor(
                                    source.node(),
                                    Duration.ofSeconds(seconds).dividedBy(PARTS),
                                    highest / 3,
                                    () -> lag.accept(standby.lagSeconds()));
                    IO.println(
                            String.format(
                                    Locale.ROOT,
                                    "until second %4d, at %,7.0f per second: lag %.1f s on average,"
                                            + " %.1f s at most",
                                    seconds * part / PARTS,
                                    rate,
                                    lag.getAverage(),
                                    lag.getMax()));
                }
            }
        }
    }

    private static void promotion(Path directory, int mebibytes) throws IOException {
        Path archive = directory.resolve("archive");
        long values = ((long) mebibytes << 20) / LARGE_BYTES;
        try (Site source = Site.start(directory.resolve("source"));
                Site standby = Site.start(directory.resolve("standby"))) {
            long written =
                    write(source.node(), LARGE_BYTES, Double.MAX_VALUE, count -> count < values);
            source.archiveIn(archive);
            standby.follow(archive);
            var _ = rateFor(source.node(), Duration.ofSeconds(1), 100, () -> {});
            long begunNanos = System.nanoTime();
            var _ = source.jobs().standby().handOver(/* acts= */ true);
            await(() ->
                    source.node().internal().closed() instanceof HandOverState state
                            && state.stage() == HandOverState.Stage.HANDED_OVER);
            long closedNanos = System.nanoTime();
            var _ = standby.jobs().standby().promote(StandbyState.Stage.PLANNED, /* acts= */ true);
            await(() -> standby.node().internal().closed() == null);
            standby.node().entity(TEXT, "k0").ask(new Put(""));
            IO.println(
                    String.format(
                            Locale.ROOT,
                            "%,5d MiB: hand-over %.2f s, promotion with a first write %.2f s",
                            (written * LARGE_BYTES) >> 20,
                            (closedNanos - begunNanos) / 1e9,
                            (System.nanoTime() - closedNanos) / 1e9));
        }
        DurableFiles.deleteTree(directory);
    }
}
