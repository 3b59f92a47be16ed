package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.bench.EntityLoad.Kind;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `quorate bench entities`: entities beside `HINCRBY`, and beside an earlier build. Each build
/// runs an [EntityLoad] with default settings, and they take turns. `--outbox` runs the
/// [OutboxBench] instead.
public final class EntityBench {
    private static final String USAGE =
            "usage: quorate bench entities [SECONDS] [--baseline COMMAND] [--delay MILLISECONDS] |"
                    + " --outbox";
    private static final int ROUNDS = 3;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int MTU_BYTES = 1_500;

    /// The process of one build, and its rates so far.
    private record Build(String name, Process process, Map<Kind, List<Double>> rates) {
        double measure(Kind kind, int seconds) throws IOException {
            process.outputWriter().write(kind + " " + seconds + "\n");
            process.outputWriter().flush();
            for (String line = process.inputReader().readLine();
                    line != null;
                    line = process.inputReader().readLine()) {
                if (line.startsWith(EntityLoad.RATE)) {
                    return Double.parseDouble(line.substring(EntityLoad.RATE.length()));
                }
            }
            throw new IOException("the nodes of " + name + " have ended");
        }

        List<Double> ratesOf(Kind kind) {
            return rates.computeIfAbsent(kind, _ -> new ArrayList<>());
        }

        double median(Kind kind) {
            return ratesOf(kind).stream().sorted().toList().get(ROUNDS / 2);
        }
    }

    private record Options(int seconds, @Nullable Path baseline, Duration delay) {
        /// Null if they are invalid.
        static @Nullable Options of(String[] args) {
            Options options = new Options(3, null, Duration.ZERO);
            for (int i = 0; i < args.length; i++) {
                String next = i + 1 < args.length ? args[i + 1] : "";
                if (args[i].matches("[1-9]\\d{0,3}")) {
                    options =
                            new Options(Integer.parseInt(args[i]), options.baseline, options.delay);
                } else if (args[i].equals("--baseline") && !next.isEmpty()) {
                    options = new Options(options.seconds, Path.of(args[++i]), options.delay);
                } else if (args[i].equals("--delay") && next.matches("[1-9]\\d{0,2}")) {
                    options =
                            new Options(
                                    options.seconds,
                                    options.baseline,
                                    Duration.ofMillis(Long.parseLong(args[++i])));
                } else {
                    return null;
                }
            }
            return options;
        }
    }

    private EntityBench() {}

    /// Runs the benchmark; `SECONDS` is the length of a turn.
    public static void main(String[] args) throws IOException, InterruptedException {
        if (List.of(args).equals(List.of("--outbox"))) {
            Path directory = Files.createTempDirectory("quorate-bench");
            try {
                OutboxBench.run(directory);
            } finally {
                DurableFiles.deleteTree(directory);
            }
            return;
        }
        Options options = Options.of(args);
        if (options == null) {
            System.err.println(USAGE);
            System.exit(2);
            return;
        }
        try {
            if (options.delay().isPositive() && !BenchNetwork.isInside()) {
                System.exit(
                        new ProcessBuilder(BenchNetwork.relaunch(EntityBench.class, List.of(args)))
                                .inheritIO()
                                .start()
                                .waitFor());
            }
            run(options);
        } catch (CommandFailure failure) {
            System.err.println(failure.getMessage());
            System.exit(1);
        }
    }

    private static void run(Options options) throws IOException, InterruptedException {
        if (options.delay().isPositive()) {
            new BenchNetwork(MTU_BYTES, options.delay()).delayLoopback();
        }
        Path directory = Files.createTempDirectory("quorate-bench");
        List<Build> subjects = new ArrayList<>();
        try {
            for (QuorateBuild build : QuorateBuild.with(options.baseline())) {
                subjects.add(start(build, directory.resolve(build.system())));
            }
            try (Closeable _ = BenchNetwork.withoutDelay()) {
                takeTurns(subjects, WARM_UP_ROUNDS, options.seconds());
            }
            subjects.forEach(subject -> subject.rates().clear());
            takeTurns(subjects, ROUNDS, options.seconds());
            print(subjects);
        } finally {
            for (Build subject : subjects) {
                subject.process().getOutputStream().close();
                subject.process().waitFor();
            }
            DurableFiles.deleteTree(directory);
        }
    }

    private static Build start(QuorateBuild build, Path directory) throws IOException {
        List<String> command =
                build.java(EntityLoad.class, List.of(Files.createDirectory(directory).toString()));
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        return new Build(build.system(), process, new EnumMap<>(Kind.class));
    }

    private static void takeTurns(List<Build> subjects, int rounds, int seconds)
            throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (Kind kind : Kind.values()) {
                // the second one suffers from the flushes of the first
                for (Build subject : round % 2 == 0 ? subjects : subjects.reversed()) {
                    subject.ratesOf(kind).add(subject.measure(kind, seconds));
                }
            }
        }
    }

    private static void print(List<Build> subjects) {
        Build own = subjects.getFirst();
        Build baseline = subjects.getLast();
        for (Kind kind : Kind.values()) {
            IO.println(
                    String.format(
                            Locale.ROOT,
                            "%-32s %,7.0f per second (%,.0f to %,.0f)%s",
                            kind.label,
                            own.median(kind),
                            Collections.min(own.ratesOf(kind)),
                            Collections.max(own.ratesOf(kind)),
                            subjects.size() == 1
                                    ? ""
                                    : String.format(
                                            Locale.ROOT,
                                            ", %.2f of the baseline's %,.0f",
                                            own.median(kind) / baseline.median(kind),
                                            baseline.median(kind))));
        }
    }
}
