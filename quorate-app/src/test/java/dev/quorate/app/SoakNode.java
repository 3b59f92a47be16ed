package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A machine of the soak, with a network namespace, a disk and a wall clock of its own.
final class SoakNode {
    static final int CLUSTER_PORT = 6379;
    static final int PLAIN_PORT = 6380;
    static final int ADMIN_PORT = 8081;
    static final int HEAP_MIB = 512;
    static final int DISK_MIB = 2048;
    static final List<String> JAVA =
            List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "--enable-native-access=ALL-UNNAMED",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    // otherwise dead objects count as live heap
                    "-XX:MarkSweepDeadRatio=0",
                    "-XX:+ExitOnOutOfMemoryError");

    final int number;
    final String host;
    final Path disk;
    final Path home;

    /// The earlier release that it runs; null for this build.
    volatile @Nullable ReleasedProgram release;

    /// False while this build runs only the store: the shop needs a finalized upgrade.
    volatile boolean hasShop = SoakRun.FROM.isEmpty();

    int deployment = 1;
    private final Path directory;
    private final List<String> enter;
    private volatile @Nullable Process process;

    /// Mounts the disk, which disappears with the mount namespace of this process.
    SoakNode(int number, Path directory, String network) throws IOException {
        this.number = number;
        this.directory = directory;
        host = "10.0.0." + number;
        enter = List.of("ip", "netns", "exec", network + "-" + host);
        disk = SmallFileSystem.mount(file("disk"), DISK_MIB).at();
        home = disk.resolve("node");
        shiftClock(0);
        wipe();
    }

    /// Whether it is the only node of the second cluster.
    private boolean isStandby() {
        return number > SoakRun.NODES;
    }

    Path file(String extension) {
        return directory.resolve("node-" + number + "." + extension);
    }

    /// Leaves only the configuration.
    void wipe() throws IOException {
        MachineNetwork.run(List.of("rm", "-rf", home.toString()), "");
        Files.writeString(
                Files.createDirectory(home).resolve("quorate.toml"),
                "links.listen = '%s'%nredis.listen = '%s'%nadmin.listen = '%s'%n"
                        .formatted(at(7400), at(CLUSTER_PORT), at(ADMIN_PORT)));
    }

    String at(int port) {
        return host + ":" + port;
    }

    void launch() throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(new ArrayList<>(enter))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(file("log").toFile()));
        builder.environment()
                .putAll(
                        Map.of(
                                "LD_PRELOAD", directory.resolve("faults.so").toString(),
                                "HOLD_FSYNC", file("hung").toString(),
                                "SHIFT_CLOCK", file("clock").toString(),
                                "MALLOC_ARENA_MAX", "2",
                                "QUORATE_REDIS_PLAIN", at(PLAIN_PORT)));
        ReleasedProgram old = release;
        if (old == null) {
            builder.environment()
                    .putAll(
                            Map.of(
                                    "QUORATE_CLUSTER_NAME",
                                    isStandby() ? "standby" : "soak",
                                    "QUORATE_CLUSTER_SECRET_FILE",
                                    directory.resolve("secret").toString(),
                                    "QUORATE_CLUSTER_FOUNDERS",
                                    isStandby()
                                            ? host
                                            : "10.0.0.1,10.0.0.2,10.0.0.3,10.0.0.4,10.0.0.5",
                                    "QUORATE_CLUSTER_GROUPS",
                                    Integer.toString(SoakPlacement.GROUPS),
                                    "QUORATE_REDIS_PROTECTED_MODE",
                                    "false",
                                    "QUORATE_CHECK_INTERVAL",
                                    "30s"));
            builder.command().addAll(JAVA);
            builder.command().addAll(LocalS3.nodeOptions());
            builder.command()
                    .addAll(
                            List.of(
                                    "-Xmx" + HEAP_MIB + "m",
                                    "-Djava.io.tmpdir=" + Files.createDirectories(file("tmp")),
                                    "-Djava.library.path=target/native",
                                    "-Dlogback.configurationFile=../examples/src/main/resources/logback.xml",
                                    "-cp",
                                    directory.resolve("shop")
                                            + ":"
                                            + System.getProperty("java.class.path")));
            builder.command()
                    .addAll(
                            hasShop
                                    ? List.of(
                                            "dev.quorate.examples.SoakShop",
                                            home.toString(),
                                            host,
                                            SoakPayments.URL,
                                            Integer.toString(deployment),
                                            file("cache").toString())
                                    : List.of(
                                            Main.class.getName(),
                                            "start",
                                            "--dir",
                                            home.toString()));
        } else {
            builder.command().addAll(old.command("start", "--dir", home.toString()));
        }
        process = builder.start();
    }

    /// The process, unless the soak has ended it. Fails if it has ended for another reason.
    Optional<Process> process() {
        Process running = process;
        if (running != null && !running.isAlive() && running.equals(process)) {
            throw new AssertionError(this + " has exited with " + running.exitValue());
        }
        return Optional.ofNullable(running);
    }

    void signal(String name) throws IOException {
        MachineNetwork.run("kill -" + name + " " + process().orElseThrow().pid());
    }

    /// Ends the process with `KILL` or `TERM`.
    void end(String signal) throws IOException, InterruptedException {
        Process running = process().orElseThrow();
        process = null;
        MachineNetwork.run("kill -" + signal + " " + running.pid());
        assertThat(running.waitFor(SoakRun.LIMIT)).as("%s ends after SIG%s", this, signal).isTrue();
    }

    void awaitReady() {
        await(this + " is ready")
                .atMost(SoakRun.LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> process().isPresent() && !get("/health/ready").isEmpty());
    }

    String get(String path) throws IOException {
        URLConnection connection =
                URI.create("http://" + at(ADMIN_PORT) + path).toURL().openConnection();
        connection.setConnectTimeout(5_000);
        connection.setReadTimeout(5_000);
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// The size of the row cache, as the shop last wrote it.
    long rowCacheBytes() throws IOException {
        return Long.parseLong(Files.readString(file("cache")));
    }

    void shiftClock(long seconds) throws IOException {
        // without truncating the file, which the node has mapped
        Files.write(
                file("clock"),
                ByteBuffer.allocate(Long.BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putLong(seconds)
                        .array(),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    void firewall(String rules) throws IOException {
        MachineNetwork.run(
                Stream.concat(enter.stream(), Stream.of("nft", "-f", "-")).toList(), rules);
    }

    Fleet.Ran run(String... arguments) {
        return Fleet.run(home, arguments);
    }

    /// Repeats a command until it prints a text.
    void awaitOutput(String expected, String... command) {
        await().atMost(SoakRun.LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(run(command).expect(0)).contains(expected));
    }

    @Override
    public String toString() {
        return "node " + number;
    }
}
