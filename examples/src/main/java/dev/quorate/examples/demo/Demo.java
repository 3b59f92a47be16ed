package dev.quorate.examples.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The command `quorate demo`: its options and exit codes.
public final class Demo {
    private static final int FAILED = 1;
    private static final int USAGE = 64;
    private static final int BAD_DATA = 65;
    private static final List<String> OPTIONS = List.of("--data", "--table", "--seed", "--logs");
    private static final String HELP =
            """
            Usage: quorate demo [--data DIR | --table FILE | --seed NUMBER] [--logs DIR]

            Starts three nodes on this machine and asks one question per family of queries.
            Repeats them during a split and after kill -9, and checks every answer against
            a local computation. The nodes and their files are removed at the end.

              --data DIR     read these files of the npm package vega-datasets, or your own,
                             from DIR, DIR/flights, DIR/array or DIR/data:
                               airports.csv         iata, name, state, latitude, longitude
                               flights-airport.csv  origin, destination
                               flights-20k.json     objects with date, delay, origin
                               annual-precip.json   width, height, values
              --table FILE   instead, load any CSV file with a header, or JSON objects, as one
                             table, and summarize each column; empty values are null
              --seed NUMBER  the seed of the generated data (default 1)
              --logs DIR     keep the logs of the nodes in DIR
              -h, --help     show this text

            Files are UTF-8. CSV has commas between the fields, and its header in the first row.

            Exit codes: 0 success, 1 wrong answer or failure, 64 wrong usage, 65 bad data.
            """;

    /// The standard error of the process; `System.err` becomes the log of node 1.
    private final PrintStream errors = System.err;

    private Demo() {}

    /// Runs the demo; `--help` lists the options.
    public static void main(String[] args) {
        System.exit(new Demo().run(List.of(args)));
    }

    private int run(List<String> args) {
        if (args.contains("--help") || args.contains("-h")) {
            System.out.print(HELP);
            return 0;
        }
        try {
            Map<String, String> options = parse(args);
            String logs = options.get("--logs");
            String table = options.get("--table");
            return show(
                    table == null ? DemoContent.of(dataOf(options)) : OwnTable.read(Path.of(table)),
                    logs == null ? null : Path.of(logs));
        } catch (BadDataFile bad) {
            return fail(BAD_DATA, bad.getMessage());
        } catch (InvalidPathException bad) {
            return fail(
                    BAD_DATA, bad.getInput() + ": invalid path in this locale; set LC_ALL=C.UTF-8");
        } catch (IllegalArgumentException wrong) {
            return fail(USAGE, wrong.getMessage() + "; see quorate demo --help");
        }
    }

    private static Map<String, String> parse(List<String> args) {
        Map<String, String> options = new HashMap<>();
        for (var rest = args.iterator(); rest.hasNext(); ) {
            String[] parts = rest.next().split("=", 2);
            if (!OPTIONS.contains(parts[0])) {
                throw new IllegalArgumentException("unknown option " + parts[0]);
            }
            String value = parts.length > 1 ? parts[1] : rest.hasNext() ? rest.next() : "";
            if (value.isEmpty() || value.startsWith("--") || options.put(parts[0], value) != null) {
                throw new IllegalArgumentException(parts[0] + " needs exactly one value");
            }
        }
        if (Stream.of("--data", "--table", "--seed").filter(options::containsKey).count() > 1) {
            throw new IllegalArgumentException("--table, --data and --seed exclude each other");
        }
        return options;
    }

    private static DemoData dataOf(Map<String, String> options) {
        String directory = options.get("--data");
        if (directory != null) {
            return DemoFiles.read(
                    Path.of(directory), new DemoProgress("Reading", DemoFiles.COUNT, "files"));
        }
        String seed = options.getOrDefault("--seed", "1");
        try {
            return GeneratedData.of(Long.parseLong(seed));
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException("--seed needs a 64-bit integer, not " + seed, wrong);
        }
    }

    private int show(DemoContent data, @Nullable Path logs) {
        long startNanos = System.nanoTime();
        System.out.println(data.summary());
        System.out.printf(
                Locale.ROOT,
                "Starting %d processes on loopback, with %d groups%n",
                DemoCluster.NODES,
                DemoCluster.GROUPS);
        DemoCluster cluster = new DemoCluster();
        // runs after success, failure and Ctrl-C alike
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(cluster), "demo-cleanup"));
        try {
            new DemoScript(cluster, cluster.start(logs), data).run();
        } catch (IOException | RuntimeException failure) {
            if (cluster.isClosed()) {
                return FAILED;
            }
            LoggerFactory.getLogger(Demo.class).error("Demo failed", failure);
            String cause =
                    failure instanceof AnswerCheck.Difference
                            ? failure.getMessage()
                            : failure.toString();
            return fail(FAILED, cause + (logs == null ? "; --logs DIR keeps the logs" : ""));
        }
        System.out.printf(
                Locale.ROOT,
                "%nAll answers match the local computation (%d s).%n",
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds());
        return 0;
    }

    private void close(DemoCluster cluster) {
        try {
            cluster.close();
        } catch (RuntimeException failure) {
            errors.println("quorate demo: cleanup failed: " + failure);
        }
    }

    private int fail(int exitCode, @Nullable String message) {
        errors.println("quorate demo: " + message);
        return exitCode;
    }
}
