package dev.quorate.sim;

import dev.quorate.sim.Scenario.Draw;
import dev.quorate.sim.Shrinker.Failure;
import dev.quorate.sim.SimRequest.AfterFailure;
import dev.quorate.sim.world.SimTrace;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// The command `quorate sim`: runs scenarios with one seed after the other, by default until one
/// fails. `quorate sim messages` is [MessagesCommand].
public final class SimMain {
    private static final long PROGRESS_NANOS = 60_000_000_000L;
    private static final int SHRINK_TRIES_MAX = 2_000;

    private static final String HELP =
            """
            usage: quorate sim [OPTIONS]
            Runs clusters in simulated time under faults, one seed after the other, until one fails.

              --scenario A,B   the scenarios to run (default: all)
              --seed S         the first seed, such as 0x2a (default: a random one);
                               0x2a@1 runs it in edition 1 of the simulator
              --seeds N        the number of seeds (default: 1)
              --for 30m        runs seeds for this long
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
    private final List<String> failed = new ArrayList<>();
    private long nextProgress = PROGRESS_NANOS;

    private SimMain(SimRequest request, SimTrace trace, PrintWriter out) {
        this.request = request;
        this.trace = trace;
        this.out = out;
    }

    /// Exits with 0 if no run failed, 1 if one did, and 2 if the arguments or the trace file are
    /// invalid.
    public static void main(String[] arguments) {
        main(arguments, List.of());
    }

    /// The same with further scenarios.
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

    private static int run(
            String[] arguments, PrintWriter out, List<? extends ApplicationScenario> further) {

        List<NamedRun> known =
                Stream.concat(
                                Stream.of(Scenario.values()).map(NamedRun::of),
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
        for (long i = 0; i < request.seeds(); i++) {
            for (NamedRun scenario : request.scenarios()) {
                long spent = System.nanoTime() - began;
                if (spent > request.limit().toNanos()
                        || (!play(scenario, request.firstSeed() + i)
                                && request.after() != AfterFailure.GO_ON)) {
                    return end();
                }
                progress(spent);
            }
        }
        return end();
    }

    /// @return whether the run succeeded
    private boolean play(NamedRun scenario, long seed) {
        try {
            Report report = scenario.run(new Draw(seed, request.variant(), trace.fresh()));
            totals.add(report);
            if (request.seeds() == 1) {
                out.println(report);
            }
            return true;
        } catch (Violation violation) {
            totals.fail();
            failed.add(request.variant().replay(scenario.label(), seed));
            out.println(violation.getMessage());
            if (request.after() == AfterFailure.SHRINK) {
                shrink(scenario, seed);
            }
            return false;
        }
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

    private void progress(long spentNanos) {
        if (request.after() == AfterFailure.GO_ON && spentNanos >= nextProgress) {
            nextProgress = spentNanos + PROGRESS_NANOS;
            out.println(totals.summary(spentNanos));
        }
    }

    private int end() {
        if (request.after() == AfterFailure.GO_ON) {
            failed.forEach(replay -> out.println("failed: " + replay));
        }
        out.println(totals.summary(System.nanoTime() - began));
        return totals.failures() == 0 ? 0 : 1;
    }
}
