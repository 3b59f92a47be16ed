package dev.quorate.app.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// One node of a cluster on this machine, in its own process.
public final class NodeProcess {
    private static final int TAIL_LINES = 8;
    private static final int TAIL_BYTES = 8 * 1024;

    private final Path directory;
    private final Process process;

    private NodeProcess(Path directory, Process process) {
        this.directory = directory;
        this.process = process;
    }

    /// Starts `quorate start --dir DIRECTORY` with the Java and the libraries of this process. The
    /// node logs to `node.log` in that directory; an error that ends it goes to `node.err`.
    public static NodeProcess start(Path directory) throws IOException {
        return start(directory, JavaCommand.of(arguments(directory)));
    }

    /// Starts a node that also records the class cache: see [JavaCommand#recording].
    public static NodeProcess startRecording(Path directory, Path cache) throws IOException {
        return start(directory, JavaCommand.recording(cache, arguments(directory)));
    }

    private static String[] arguments(Path directory) {
        return new String[] {"start", "--quiet", "--dir", directory.toString()};
    }

    /// Starts a node with another command line, such as that of another build.
    public static NodeProcess start(Path directory, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        // file names in UTF-8, and untranslated messages of the operating system
        builder.environment().put("LC_ALL", "C.UTF-8");
        // as in the script `quorate`: docs/adr/0059
        builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
        builder.redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.redirectError(directory.resolve("node.err").toFile());
        Process process = builder.start();
        process.getOutputStream().close();
        return new NodeProcess(directory, process);
    }

    /// The process id.
    public long pid() {
        return process.pid();
    }

    /// Whether the process started here is running.
    public boolean alive() {
        return process.isAlive();
    }

    /// Waits for the end of the process started here.
    ///
    /// @return false if it is still running after `limit`
    public boolean endsWithin(Duration limit) {
        return ended(process.toHandle(), limit);
    }

    /// The last lines of the node's error output or log, for an error message; may be empty.
    public String lastOutput() {
        String words = tail(directory.resolve("node.err"));
        return words.isEmpty() ? tail(directory.resolve("node.log")) : words;
    }

    private static String tail(Path file) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            int from = Math.max(0, bytes.length - TAIL_BYTES);
            List<String> lines =
                    new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8)
                            .lines()
                            .toList();
            return String.join(
                    "\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "";
        }
    }

    /// Stops the process of a node: with SIGTERM, and if it is still running after `grace`, with
    /// SIGKILL. Returns when it has ended.
    public static void stop(ProcessHandle node, Duration grace) {
        node.destroy();
        if (!ended(node, grace)) {
            node.destroyForcibly();
            ended(node, grace);
        }
    }

    private static boolean ended(ProcessHandle node, Duration grace) {
        CompletableFuture<ProcessHandle> exit = node.onExit();
        try {
            exit.get(grace.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            return !node.isAlive();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !node.isAlive();
        }
    }

    /// The process that runs the node now: the one started here, or one started by hand since.
    public Optional<ProcessHandle> current() {
        return process.isAlive() ? Optional.of(process.toHandle()) : PidFile.process(directory);
    }
}
