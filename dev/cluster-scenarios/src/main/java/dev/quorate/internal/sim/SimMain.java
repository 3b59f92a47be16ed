package dev.quorate.internal.sim;

import dev.quorate.internal.sim.Shrinker.Failure;
import dev.quorate.internal.sim.SimRequest.AfterFailure;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.types.ClusterVersion;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The command `quorate sim`: runs seeds of scenarios on all CPUs, by default until one fails.
/// `quorate sim messages` is [MessagesCommand].
public final class SimMain {
    private static final long PROGRESS_NANOS = 60_000_000_000L;
    private static final int SHRINK_TRIES_MAX = 2_000;
    private static final int FRAMES_MAX = 30;
    private static final long STACK_BYTES = 8 << 20;

    /// A failed run has no report, and counts as a long one.
    private static final long EVENTS_OF_FAILURE = 100_000;

    private static final String HELP =
            """
            usage: quorate sim [OPTIONS]
            Runs clusters in simulated time under faults, on all CPUs, until a seed fails.

              --scenario A,B   the scenarios to run, such as storm or 'effects*' (default: all)
              --seed S         the first seed, such as 0x2a (default: a random one);
                               0x2a@1 runs it in edition 1 of the simulator
              --seeds N        the number of seeds of each scenario (default: 1)
              --events N       adds seeds until each scenario has had N simulated events
              --for 30m        runs seeds for this long; cheap scenarios get more
              --jobs N         the number of runs at a time (default: the number of CPUs)
              --with LIMITS    reduces each run: groups=1,clients=2,faults=crash+cut,storm=500
              --shrink         searches for a smaller run that fails
              --keep-going     continues after a failure, and lists all failing seeds
              --trace FILE     writes every step to a file

            quorate sim messages [--nodes 9,40,160] counts the messages between nodes.

            Scenarios:
            """;

    private final SimRequest request;
    private final SimTrace trace;
    private final PrintWriter out;
    private final long began = System.nanoTime();
    private final RunTotals totals = new RunTotals();
    private final List<SeedQueue.Run> failed = new ArrayList<>();
    private final SeedQueue queue;
    private long nextProgress = PROGRESS_NANOS;
    private volatile boolean isStopped;

    private SimMain(SimRequest request, SimTrace trace, PrintWriter out) {
        this.request = request;
        this.trace = trace;
        this.out = out;
        queue =
                new SeedQueue(
                        request.scenarios(),
                        request.firstSeed(),
                        request.seeds(),
                        request.events());
    }

    /// Exits with 0 if no run failed, 1 if one did, and 2 if the arguments or the trace file are
    /// invalid.
    public static void main(String[] arguments) {
        main(arguments, List.of());
    }

    /// Runs the simulator with further scenarios.
    public static void main(String[] arguments, List<? extends ApplicationScenario> further) {
        PrintWriter out =
                new PrintWriter(
                        new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        System.exit(run(arguments, out, further));
    }

    /// Runs the command and returns the exit code.
    static int run(String[] arguments, PrintWriter out) {
        return run(arguments, out, List.of());
    }

    static int run(
            String[] arguments, PrintWriter out, List<? extends ApplicationScenario> further) {

        List<NamedRun> known =
                Stream.concat(
                                Stream.of(Scenario.values()).map(Scenario::asNamed),
                                further.stream().map(NamedRun::of))
                        .toList();
        if (Stream.of(arguments).anyMatch(List.of("--help", "-h")::contains)) {
            out.print(HELP);
            known.forEach(scenario -> out.println("  " + scenario.label()));
            return 0;
        }
        if (arguments.length > 0 && arguments[0].equals(MessagesCommand.NAME)) {
            return MessagesCommand.run(List.of(arguments).subList(1, arguments.length), out);
        }
        SimRequest request;
        try {
            // 48 bits: few digits to copy, and no overflow in the seeds that follow
            request =
                    SimRequest.parse(
                            arguments, known, ThreadLocalRandom.current().nextLong(1L << 48));
        } catch (IllegalArgumentException wrong) {
            out.println(wrong.getMessage());
            return 2;
        }
        if (request.trace().isEmpty()) {
            return new SimMain(request, new SimTrace(), out).play();
        }
        try (PrintWriter file = new PrintWriter(request.trace(), StandardCharsets.UTF_8)) {
            return new SimMain(request, new SimTrace(file::println), out).play();
        } catch (IOException unwritable) {
            out.println("cannot write the trace to " + request.trace() + ": " + unwritable);
            return 2;
        }
    }

    private int play() {
        out.printf("seeds from 0x%x%n", request.firstSeed());
        try (ExecutorService pool =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofPlatform().name("sim-", 1).stackSize(STACK_BYTES).factory())) {
            Stream.generate(() -> CompletableFuture.runAsync(this::search, pool))
                    .limit(request.jobs())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        if (request.after() == AfterFailure.SHRINK && !failed.isEmpty()) {
            shrink(failed.getFirst().scenario(), failed.getFirst().seed());
        }
        failed.forEach(run -> out.println("failed: " + replayOf(run)));
        List<String> unchecked = totals.hardlyChecked();
        unchecked.forEach(
                label -> out.println("failed: too many histories of " + label + " are undecided"));
        out.println(totals.summary(System.nanoTime() - began));
        return failed.isEmpty() && unchecked.isEmpty() ? 0 : 1;
    }

    private void search() {
        while (!isStopped && System.nanoTime() - began < request.limit().toNanos()) {
            SeedQueue.Run run = queue.next();
            if (run == null) {
                return;
            }
            try {
                Report report =
                        run.scenario()
                                .run(new SeedDraw(run.seed(), request.variant(), trace.fresh()));
                requireLatestVersion(report);
                passed(run, report);
            } catch (Violation violation) {
                failed(run, String.valueOf(violation.getMessage()));
            } catch (RuntimeException | AssertionError | StackOverflowError bug) {
                String frames =
                        Stream.of(bug.getStackTrace())
                                .limit(FRAMES_MAX)
                                .map(frame -> "\n  at " + frame)
                                .collect(Collectors.joining());
                failed(run, bug + frames + "\n  replay: " + replayOf(run));
            }
        }
    }

    /// Only every fifth seed may draw an older build. A run without a node core has no version.
    private void requireLatestVersion(Report report) {
        if (request.variant().equals(Variant.AS_DRAWN)
                && report.seed() % 5 != 0
                && report.clusterVersion() != 0
                && report.clusterVersion() != ClusterVersion.LATEST) {
            throw new IllegalStateException(
                    "the run has ended at cluster version " + report.clusterVersion());
        }
    }

    private synchronized void passed(SeedQueue.Run run, Report report) {
        queue.ended(run, report.events());
        totals.add(report);
        if (request.seeds() == 1 && request.events() == 0) {
            out.println(report);
        }
        long spentNanos = System.nanoTime() - began;
        if (spentNanos >= nextProgress) {
            nextProgress = spentNanos + PROGRESS_NANOS;
            out.println(totals.summary(spentNanos));
        }
    }

    private synchronized void failed(SeedQueue.Run run, String message) {
        queue.ended(run, EVENTS_OF_FAILURE);
        totals.fail();
        failed.add(run);
        out.println(message);
        isStopped = request.after() != AfterFailure.GO_ON;
    }

    private String replayOf(SeedQueue.Run run) {
        return request.variant().replay(run.scenario().label(), run.seed());
    }

    private void shrink(NamedRun scenario, long seed) {
        Failure found = Shrinker.play(scenario, seed, request.variant());
        if (found == null) {
            out.println("Nothing to shrink: the second run did not fail.");
            return;
        }
        Shrinker shrinker =
                new Shrinker(
                        (other, variant) -> Shrinker.play(scenario, other, variant), out::println);
        Failure smallest = shrinker.shrink(found, SHRINK_TRIES_MAX);
        out.println(smallest.violation().getMessage());
        out.printf(
                "Smallest failing run, after %d tries:%n  %s%n",
                shrinker.tries(), smallest.variant().replay(scenario.label(), smallest.seed()));
    }
}
