package dev.quorate.suite;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Runs parts side by side, whether or not others fail, and records each one that passes, so that
/// an interrupted run can be resumed.
///
/// For every two CPUs there is one worker for each [SuitePart.Load], so that computing fills the
/// time in which other parts wait. A worker without parts helps the others, but starts no further
/// cluster of processes.
final class PartQueue {
    private static final Duration HANG = Duration.ofHours(1);
    private static final Pattern RECORD = Pattern.compile("(\\S+) (-?\\d+) (\\d+) (\\d+)\n");

    private final Path home;
    private final Consumer<String> out;
    private final Map<String, PartResult> results = new ConcurrentSkipListMap<>();

    /// @param home the directory for logs and records
    PartQueue(Path home, Consumer<String> out) {
        this.home = home.toAbsolutePath();
        this.out = out;
    }

    /// Runs the parts that have not passed yet.
    ///
    /// @param acceptsOlder whether a pass on other sources still counts
    /// @return the results of all parts, by name
    Map<String, PartResult> run(List<SuitePart> parts, boolean acceptsOlder, int cpus)
            throws IOException, InterruptedException, ExecutionException {
        Queue<SuitePart> alone = new ConcurrentLinkedQueue<>();
        Queue<SuitePart> processes = new ConcurrentLinkedQueue<>();
        Queue<SuitePart> waiting = new ConcurrentLinkedQueue<>();
        Queue<SuitePart> computing = new ConcurrentLinkedQueue<>();
        for (SuitePart part : parts) {
            PartResult earlier = recorded(part);
            if (earlier != null && (acceptsOlder || earlier.sources().equals(part.sources()))) {
                results.put(part.name(), earlier);
            } else {
                switch (part.load()) {
                    case ALONE -> alone.add(part);
                    case PROCESSES -> processes.add(part);
                    case WAITS -> waiting.add(part);
                    case COMPUTES -> computing.add(part);
                }
            }
        }
        out.accept(
                "%d parts, of which %d have passed before. Logs are in %s"
                        .formatted(parts.size(), results.size(), home));
        List<Callable<Boolean>> workers = new ArrayList<>();
        for (int pair = 0; pair < Math.max(1, cpus / 2); pair++) {
            workers.add(() -> drain(List.of(processes, waiting, computing)));
            workers.add(() -> drain(List.of(waiting, computing)));
            workers.add(() -> drain(List.of(computing, waiting)));
        }
        try (ExecutorService pool = Executors.newCachedThreadPool()) {
            for (Future<Boolean> worker : pool.invokeAll(workers)) {
                worker.get();
            }
        }
        drain(List.of(alone));
        return results;
    }

    Path log(String part) {
        return home.resolve(part, "log");
    }

    private boolean drain(List<Queue<SuitePart>> queues) throws IOException, InterruptedException {
        for (Queue<SuitePart> queue : queues) {
            for (SuitePart part = queue.poll(); part != null; part = queue.poll()) {
                PartResult result = execute(part);
                results.put(part.name(), result);
                if (result.hasPassed()) {
                    Files.writeString(
                            record(part),
                            part.sources()
                                    + " "
                                    + identityOf(part)
                                    + " "
                                    + result.seconds()
                                    + " "
                                    + result.passed()
                                    + "\n");
                }
                out.accept(
                        "%-6s %5d s  %s"
                                .formatted(
                                        result.hasPassed() ? "ok" : "FAILED",
                                        result.seconds(),
                                        part.name()));
            }
        }
        return true;
    }

    private PartResult execute(SuitePart part) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(home.resolve(part.name()));
        Path report = directory.resolve("TEST-junit-jupiter.xml");
        Files.deleteIfExists(record(part));
        Files.deleteIfExists(report);
        List<String> command = new ArrayList<>(part.command());
        if (part.hasTests()) {
            command.add("--reports-dir=" + directory);
            // Java hides the arguments of a process with a long command line, and some tests read
            // them
            Path file =
                    Files.write(
                            directory.resolve("arguments"),
                            command.stream()
                                    .skip(1)
                                    .map(word -> '"' + word.replace("\\", "\\\\") + '"')
                                    .toList());
            command = List.of(command.getFirst(), "@" + file);
        }
        long beganNanos = System.nanoTime();
        Process process =
                new ProcessBuilder(command)
                        .directory(part.directory().toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log(part.name()).toFile())
                        .start();
        // registering fails once this JVM shuts down, which ends the worker
        Thread stop = new Thread(() -> kill(process));
        boolean hasEnded;
        try {
            Runtime.getRuntime().addShutdownHook(stop);
            hasEnded = process.waitFor(HANG);
            Runtime.getRuntime().removeShutdownHook(stop);
        } catch (IllegalStateException _) {
            throw new InterruptedException("the run was interrupted");
        } finally {
            kill(process);
        }
        if (!hasEnded) {
            out.accept(part.name() + " was stopped after " + HANG.toMinutes() + " minutes");
        }
        return PartResult.of(
                part,
                Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(),
                hasEnded && process.exitValue() == 0,
                Files.exists(report) ? Files.readString(report, StandardCharsets.ISO_8859_1) : "");
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /// The last pass of the same command; null if there is none, or its record is incomplete.
    private @Nullable PartResult recorded(SuitePart part) throws IOException {
        Matcher line =
                RECORD.matcher(Files.exists(record(part)) ? Files.readString(record(part)) : "");
        return line.matches() && Integer.parseInt(line.group(2)) == identityOf(part)
                ? new PartResult(
                        line.group(1),
                        Long.parseLong(line.group(3)),
                        Long.parseLong(line.group(4)),
                        0,
                        0)
                : null;
    }

    /// The command without its fresh seed, which changes with the sources.
    private static int identityOf(SuitePart part) {
        return String.join(" ", part.command()).replaceAll("seed[= ]\\d+", "").hashCode();
    }

    private Path record(SuitePart part) {
        return home.resolve(part.name(), "passed");
    }
}
