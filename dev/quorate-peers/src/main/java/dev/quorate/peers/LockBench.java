package dev.quorate.peers;

import dev.quorate.peers.queries.ScratchDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `quorate bench locks`: fenced locks beside those of etcd and ZooKeeper.
@Command(
        name = "quorate bench locks",
        mixinStandardHelpOptions = true,
        description =
                "Measures a lock without contention, with 50 waiters, and its hand-over, on three"
                        + " processes of each system.")
public final class LockBench implements Callable<Integer> {
    private static final int WAITERS = 50;

    @Option(
            names = "--peers",
            split = ",",
            description = "etcd (on the PATH), zookeeper, or none (${DEFAULT-VALUE}).",
            defaultValue = "etcd,zookeeper")
    private List<String> peers = List.of();

    @Option(names = "--seconds", description = "Length of a round (${DEFAULT-VALUE}).")
    private int seconds = 4;

    @Option(names = "--rounds", description = "Measured rounds of each load (${DEFAULT-VALUE}).")
    private int rounds = 3;

    @Option(names = "--warm-up", description = "Seconds of load before (${DEFAULT-VALUE}).")
    private int warmUpSeconds = 40;

    @Spec private @Nullable CommandSpec spec;

    /// @param handOverMillis the median time from the call that releases to the return of the next
    ///   holder's call
    private record Round(double grantsPerSecond, double handOverMillis) {}

    private record Contestant(
            String name, List<LockService.Holder> holders, List<Round> alone, List<Round> queued) {}

    private LockBench() {}

    /// Runs the benchmark.
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new LockBench()).setExpandAtFiles(false).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        CommandLine line = Objects.requireNonNull(spec).commandLine();
        if (seconds < 1
                || rounds < 1
                || warmUpSeconds < 0
                || !Set.of("etcd", "zookeeper", "none").containsAll(peers)) {
            throw new ParameterException(
                    line,
                    "--seconds and --rounds are at least 1, and --peers has etcd, zookeeper or"
                            + " none");
        }
        List<LockService> services = new ArrayList<>();
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() ->
                                ProcessHandle.current()
                                        .children()
                                        .forEach(ProcessHandle::destroy)));
        try (ScratchDirectory directory = new ScratchDirectory()) {
            try {
                List<Contestant> all = new ArrayList<>();
                for (String name :
                        Stream.concat(Stream.of("quorate"), peers.stream())
                                .filter(one -> !one.equals("none"))
                                .distinct()
                                .toList()) {
                    services.add(start(name, new Setup(directory.path().resolve(name), 1)));
                    all.add(connect(name, services.getLast()));
                }
                measure(all);
                print(all, line.getOut());
                return 0;
            } catch (IOException failure) {
                line.getErr().println("quorate bench locks: " + failure.getMessage());
                return 1;
            } finally {
                services.forEach(LockService::close);
            }
        }
    }

    private static LockService start(String name, Setup setup) throws IOException {
        return switch (name) {
            case "quorate" -> new QuorateLocks(setup.directory());
            case "etcd" -> EtcdSystem.start(setup);
            default -> new ZooKeeperLocks(setup);
        };
    }

    private static Contestant connect(String name, LockService service) throws Exception {
        List<LockService.Holder> holders = new ArrayList<>();
        while (holders.size() <= WAITERS) {
            holders.add(service.connect());
        }
        return new Contestant(name, holders, new ArrayList<>(), new ArrayList<>());
    }

    private void measure(List<Contestant> all) throws Exception {
        for (Contestant one : all) {
            // each on its own lock, which calls the code most often
            var _ = run(one.holders(), warmUpSeconds * 3 / 4.0, /* sharesLock= */ false);
            var _ = run(one.holders(), warmUpSeconds / 4.0, /* sharesLock= */ true);
        }
        for (int round = 0; round < rounds; round++) {
            for (Contestant one : all) {
                // a client of each node in turn, since one of them leads
                double grants = 0;
                for (LockService.Holder holder : one.holders().subList(0, Setup.MEMBERS)) {
                    grants +=
                            run(
                                            List.of(holder),
                                            (double) seconds / Setup.MEMBERS,
                                            /* sharesLock= */ true)
                                    .grantsPerSecond();
                }
                one.alone().add(new Round(grants / Setup.MEMBERS, 0));
                one.queued().add(run(one.holders(), seconds, /* sharesLock= */ true));
            }
        }
    }

    private static Round run(List<LockService.Holder> holders, double seconds, boolean sharesLock)
            throws InterruptedException, ExecutionException {
        long beganNanos = System.nanoTime();
        long untilNanos = beganNanos + (long) (seconds * 1e9);
        AtomicLong releasedNanos = new AtomicLong(beganNanos);
        AtomicInteger inside = new AtomicInteger();
        Histogram handOvers = new ConcurrentHistogram(2);
        List<Callable<Boolean>> loops = new ArrayList<>();
        for (LockService.Holder holder : holders) {
            String name = sharesLock ? "shared" : "own" + loops.size();
            loops.add(() -> {
                while (System.nanoTime() - untilNanos < 0) {
                    try (AutoCloseable _ = holder.lock(name)) {
                        if (inside.incrementAndGet() > 1 && sharesLock) {
                            throw new IllegalStateException("two clients hold one lock");
                        }
                        handOvers.recordValue(Math.max(0, System.nanoTime() - releasedNanos.get()));
                        inside.decrementAndGet();
                        releasedNanos.set(System.nanoTime());
                    }
                }
                return true;
            });
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Boolean> loop : threads.invokeAll(loops)) {
                var _ = loop.get();
            }
        }
        return new Round(
                handOvers.getTotalCount() * 1e9 / (System.nanoTime() - beganNanos),
                handOvers.getValueAtPercentile(50) / 1e6);
    }

    private static void print(List<Contestant> all, PrintWriter out) {
        out.printf(
                "%-10s %18s %22s %14s%n",
                "medians", "alone, cycles/s", "50 waiters, grants/s", "hand-over, ms");
        for (Contestant one : all) {
            out.printf(
                    Locale.ROOT,
                    "%-10s %18.0f %22.0f %14.2f%n",
                    one.name(),
                    median(one.alone(), Round::grantsPerSecond),
                    median(one.queued(), Round::grantsPerSecond),
                    median(one.queued(), Round::handOverMillis));
        }
        out.flush();
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
        return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
    }
}
