package dev.quorate.peers.queries;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/// The server processes of a benchmark. They end when their standard input closes.
final class ChildJvms implements AutoCloseable {
    static final Duration START_LIMIT = Duration.ofMinutes(3);

    private static final Duration POLL = Duration.ofMillis(50);
    private static final String READY_FILE = "bench.ready-file";
    private static final List<String> FLAGS =
            List.of(
                    "-Xmx1g",
                    "-XX:+UseSerialGC",
                    "--add-modules=jdk.incubator.vector",
                    "--enable-native-access=ALL-UNNAMED",
                    "--sun-misc-unsafe-memory-access=allow");

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    /// @param directory for the files by which the children report that they are ready
    ChildJvms(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    void start(Class<?> main, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(FLAGS);
        command.add("-D" + READY_FILE + "=" + readyFile(processes.size()));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        processes.add(
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start());
    }

    private Path readyFile(int child) {
        return directory.resolve("ready-" + child);
    }

    void awaitReady() throws IOException {
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        for (int child = 0; child < processes.size(); child++) {
            while (!Files.exists(readyFile(child))) {
                if (!processes.stream().allMatch(Process::isAlive)) {
                    throw new IOException("a server process ended during its start");
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("a server process is not ready after " + START_LIMIT);
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    /// Runs in a child: starts its server, and halts at the end of the standard input. The data is
    /// temporary, so there is no orderly shutdown.
    static void serve(Runnable start) throws IOException {
        Thread.ofPlatform()
                .uncaughtExceptionHandler((thread, failure) -> {
                    LoggerFactory.getLogger(ChildJvms.class)
                            .error("Start failed in {}", thread.getName(), failure);
                    Runtime.getRuntime().halt(1);
                })
                .start(() -> {
                    start.run();
                    try {
                        Files.createFile(Path.of(System.getProperty(READY_FILE)));
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                });
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    /// Addresses on loopback whose ports are free for TCP and UDP. The ports are below those of
    /// outgoing connections.
    static List<String> freeAddresses(int count) {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        return ThreadLocalRandom.current()
                .ints(1000, 20_000, 30_000)
                .distinct()
                .filter(port -> isFree(loopback, port))
                .limit(count)
                .mapToObj(port -> "127.0.0.1:" + port)
                .toList();
    }

    private static boolean isFree(InetAddress address, int port) {
        try (var _ = new DatagramSocket(port, address);
                var _ = new ServerSocket(port, 1, address)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        for (Process process : processes) {
            process.getOutputStream().close();
        }
        for (Process process : processes) {
            process.onExit()
                    .completeOnTimeout(process, 10, TimeUnit.SECONDS)
                    .join()
                    .destroyForcibly()
                    .onExit()
                    .join();
        }
    }
}
