package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The child process of `quorate lock`. Thread-safe.
final class LockedProcess {
    private final Duration grace;
    private @Nullable Process process;
    private boolean isStopped;
    private CompletableFuture<Void> lost = new CompletableFuture<>();

    /// @param grace the time between SIGTERM and SIGKILL
    LockedProcess(Duration grace) {
        this.grace = grace;
    }

    /// Runs a command until it ends, or the lock is lost.
    ///
    /// @return its exit code
    int run(List<String> command, Map<String, String> environment, CompletableFuture<Void> lost)
            throws IOException, InterruptedException {
        try (LockWatchdog watchdog = LockWatchdog.start(grace)) {
            Process started = start(command, environment, lost);
            watchdog.watch(started);
            CompletableFuture.anyOf(started.onExit(), lost).join();
            // also waits for a stop that a signal has begun
            stop(CompletableFuture.completedFuture(null));
            return started.waitFor();
        }
    }

    private synchronized Process start(
            List<String> command, Map<String, String> environment, CompletableFuture<Void> lost) {
        this.lost = lost;
        if (isStopped) {
            throw new CommandFailure("Stopped before the command began.");
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        // untouched variables keep their bytes, whatever their encoding
        builder.environment().keySet().retainAll(environment.keySet());
        environment.forEach((variable, value) -> {
            if (!value.equals(System.getenv(variable))) {
                builder.environment().put(variable, value);
            }
        });
        try {
            process = builder.start();
            return process;
        } catch (IOException failure) {
            throw new CommandFailure(
                    failure.getMessage() + "\nFor a line of the shell, write: -- sh -c 'LINE'",
                    failure);
        }
    }

    /// Ends the process after a signal. It may take its time for as long as the lock is held.
    synchronized void stopAndAwait() {
        stop(lost);
    }

    private synchronized void stop(CompletableFuture<Void> hurry) {
        isStopped = true;
        if (process != null) {
            end(process.toHandle(), hurry, grace);
        }
    }

    /// Ends a process and its descendants, if it still runs.
    ///
    /// @param hurry begins the time until SIGKILL
    static void end(ProcessHandle root, CompletableFuture<Void> hurry, Duration grace) {
        if (!root.isAlive()) {
            return;
        }
        List<ProcessHandle> tree = withDescendants(List.of(root));
        tree.forEach(ProcessHandle::destroy);
        CompletableFuture<Void> ended =
                CompletableFuture.allOf(
                        tree.stream()
                                .map(ProcessHandle::onExit)
                                .toArray(CompletableFuture<?>[]::new));
        CompletableFuture.anyOf(ended, hurry).join();
        ended.completeOnTimeout(null, grace.toMillis(), TimeUnit.MILLISECONDS).join();
        withDescendants(tree).forEach(ProcessHandle::destroyForcibly);
    }

    private static List<ProcessHandle> withDescendants(List<ProcessHandle> parents) {
        return parents.stream()
                .flatMap(one -> Stream.concat(Stream.of(one), one.descendants()))
                .distinct()
                .toList();
    }
}
