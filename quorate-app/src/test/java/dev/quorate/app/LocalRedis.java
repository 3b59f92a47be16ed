package dev.quorate.app;

import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/// A `redis-server` on loopback, which loads the file `dump.rdb` of its directory and checks all of
/// its encodings.
final class LocalRedis implements AutoCloseable {
    private final int port = new FreePorts(new Random()).any();
    private final Path directory;
    private final Process process;
    private final Jedis client;

    LocalRedis(Path directory, String... settings) throws IOException {
        this("redis-server", directory, settings);
    }

    LocalRedis(String program, Path directory, String... settings) throws IOException {
        this.directory = Files.createDirectories(directory);
        List<String> command = new ArrayList<>(List.of(program, "--save", ""));
        command.addAll(List.of("--bind", "127.0.0.1", "--port", Integer.toString(port)));
        command.addAll(List.of("--enable-debug-command", "yes", "--sanitize-dump-payload", "yes"));
        command.addAll(List.of("--repl-diskless-sync-delay", "0"));
        command.addAll(List.of(settings));
        Path log = directory.resolve("log");
        process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        await("redis-server has started")
                .pollInterval(Duration.ofMillis(10))
                .atMost(Clusters.READY)
                .until(() -> !process.isAlive() || Files.readString(log).contains("Ready to"));
        if (!process.isAlive()) {
            throw new AssertionError(Files.readString(log));
        }
        client = new Jedis("127.0.0.1", port, 60_000);
    }

    /// The `redis-server` of the path, and the programs in `QUORATE_TEST_SERVERS`.
    static List<String> programs() {
        return Stream.of(
                        ("redis-server:" + System.getenv().getOrDefault("QUORATE_TEST_SERVERS", ""))
                                .split(":", -1))
                .filter(program -> !program.isEmpty())
                .distinct()
                .toList();
    }

    /// Whether this version has a command.
    boolean has(String command) {
        return ((List<?>) call("COMMAND INFO " + command)).getFirst() != null;
    }

    int port() {
        return port;
    }

    String url() {
        return "redis://127.0.0.1:" + port;
    }

    Jedis client() {
        return client;
    }

    /// Executes commands whose words are separated by spaces.
    void run(String... lines) {
        for (String line : lines) {
            call(line);
        }
    }

    Object call(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return client.sendCommand(
                () -> words.getFirst().getBytes(StandardCharsets.UTF_8),
                words.subList(1, words.size()).toArray(String[]::new));
    }

    /// Redis's own digest of all keys, values and the presence of expiries.
    String digest() {
        return new String((byte[]) call("DEBUG DIGEST"), StandardCharsets.UTF_8);
    }

    /// Writes the RDB file and returns it.
    Path save() {
        client.save();
        return directory.resolve("dump.rdb");
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly().onExit().join();
    }
}
