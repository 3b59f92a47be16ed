package dev.quorate.app.cli;

import dev.quorate.app.cluster.JavaCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A small process that ends the command of `quorate lock` if that program is killed. It reads the
/// command's pid from a pipe, and then waits for the end of the pipe, which the kernel closes.
public final class LockWatchdog implements AutoCloseable {
    private final Process process;

    private LockWatchdog(Process process) {
        this.process = process;
    }

    /// @param grace the time between SIGTERM and SIGKILL
    static LockWatchdog start(Duration grace) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(JavaCommand.small(LockWatchdog.class, grace.toString()))
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD);
        // options for other programs, such as a collector or a debugger, could fail its start
        builder.environment()
                .keySet()
                .removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        return new LockWatchdog(builder.start());
    }

    void watch(Process command) {
        PrintStream pipe = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
        pipe.println(command.pid());
    }

    /// Ends the watchdog, and leaves the command as it is.
    @Override
    public void close() {
        process.destroyForcibly();
    }

    /// Runs the watchdog; the argument is the grace period. It works in a shutdown hook, so that it
    /// outlasts a SIGINT or SIGTERM to the whole process group.
    public static void main(String[] args) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> guard(Duration.parse(args[0]))));
    }

    private static void guard(Duration grace) {
        try (BufferedReader pipe =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            // a handle has the start time, so a reused pid is never signalled
            Optional<ProcessHandle> command =
                    Optional.ofNullable(pipe.readLine())
                            .map(Long::valueOf)
                            .flatMap(ProcessHandle::of);
            var _ = pipe.readAllAsString();
            command.ifPresent(
                    one -> LockedProcess.end(one, CompletableFuture.completedFuture(null), grace));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
