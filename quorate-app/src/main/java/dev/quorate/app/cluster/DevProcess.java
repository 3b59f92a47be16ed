package dev.quorate.app.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// `quorate dev` in its own process, for tests and benchmarks: uses free ports, and [#close] stops
/// all its processes in any case.
public final class DevProcess implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
    private static final int POLL_MILLIS = 100;

    private final Path directory;
    private final Process process;
    private final Path output;
    private ReadyFile ready;

    private DevProcess(Path directory, Process process, Path output) {
        this.directory = directory;
        this.process = process;
        this.output = output;
        ready = new ReadyFile("", "", List.of());
    }

    /// Starts a cluster and waits until it is ready.
    ///
    /// @param directory the cluster's directory; created if it does not exist
    /// @param limit time limit for the start
    /// @param options further options of `quorate dev`
    /// @throws CommandFailure if it is not ready in time; the message contains its output
    public static DevProcess start(Path directory, Duration limit, String... options)
            throws IOException {
        return start(JavaCommand.of("dev"), directory, limit, options);
    }

    /// Starts a cluster with the command `quorate dev` of another build.
    public static DevProcess start(
            List<String> program, Path directory, Duration limit, String... options)
            throws IOException {
        Path home = directory.toAbsolutePath().normalize();
        Files.createDirectories(home);
        Path readyFile = home.resolve("ready.json");
        Files.deleteIfExists(readyFile);
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--dir", home.toString(), "--ready-file", readyFile.toString()));
        command.addAll(List.of("--redis-port", "0", "--admin-port", "0"));
        command.addAll(List.of(options));
        Path output = home.resolve("dev.out");
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        DevProcess dev =
                new DevProcess(home, builder.redirectOutput(output.toFile()).start(), output);
        try {
            dev.awaitReady(readyFile, limit);
            return dev;
        } catch (IOException | CommandFailure e) {
            dev.close();
            throw e;
        }
    }

    private void awaitReady(Path readyFile, Duration limit) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!Files.exists(readyFile)) {
            if (ended(process, Duration.ofMillis(POLL_MILLIS))) {
                throw new CommandFailure("quorate dev ended: " + printed());
            }
            if (System.nanoTime() - deadline > 0) {
                throw new CommandFailure(
                        "quorate dev was not ready in " + limit.toSeconds() + " s: " + printed());
            }
        }
        ready = ReadyFile.read(readyFile);
    }

    /// The content of the ready-file.
    public ReadyFile ready() {
        return ready;
    }

    /// The output of `dev` so far.
    public String printed() throws IOException {
        return Files.exists(output) ? Files.readString(output) : "";
    }

    /// Whether the process of `dev` is running.
    public boolean alive() {
        return process.isAlive();
    }

    /// Stops `dev` with SIGTERM, which it handles like Ctrl-C, and waits for its end.
    ///
    /// @return false if it had to be killed
    public boolean stop() {
        process.destroy();
        boolean ended = ended(process, STOP_TIMEOUT);
        if (!ended) {
            process.destroyForcibly();
            ended(process, STOP_TIMEOUT);
        }
        return ended;
    }

    /// Stops everything; kills nodes that `dev` did not stop.
    @Override
    public void close() {
        stop();
        DevLayout layout = DevLayout.read(directory);
        if (layout != null) {
            for (DevLayout.Node node : layout.nodes()) {
                PidFile.process(directory.resolve(node.dir()))
                        .ifPresent(left -> NodeProcess.stop(left, Duration.ofSeconds(1)));
            }
        }
    }

    private static boolean ended(Process process, Duration limit) {
        try {
            return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !process.isAlive();
        }
    }
}
