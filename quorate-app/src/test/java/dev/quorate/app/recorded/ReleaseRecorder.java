package dev.quorate.app.recorded;

import static dev.quorate.app.recorded.AdminSession.await;

import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Writes one part of a recording with the release on its class path, and ends by `kill -9`.
/// `tools/record.sh` runs it.
final class ReleaseRecorder {
    /// The ports of node N are these plus N.
    static final int LINKS = 7710;

    static final int REDIS = 7720;
    static final int PLAIN = 7730;
    static final int ADMIN = 7740;

    /// The vShards below this number move to group 2.
    static final int MOVED = 192;

    private final Path home;
    private final int version;

    private ReleaseRecorder(Path home, int version) {
        this.home = home;
        this.version = version;
    }

    /// Takes the recording's directory, the release's cluster version, and the name of the part.
    public static void main(String[] arguments) throws Exception {
        var recorder = new ReleaseRecorder(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
        // the nodes' threads would keep a failed process running
        Thread.currentThread()
                .setUncaughtExceptionHandler((thread, failure) -> {
                    thread.getThreadGroup().uncaughtException(thread, failure);
                    Runtime.getRuntime().halt(1);
                });
        switch (arguments[2]) {
            case "store" -> recorder.store();
            case "restore" -> recorder.restore();
            default -> recorder.program(arguments[2]);
        }
        new ProcessBuilder("bash", "-c", "kill -9 $PPID").start().waitFor();
    }

    /// Three nodes. The writes before their restart are in files, the later ones only in the log.
    private void store() throws Exception {
        Path part = home.resolve("store");
        List<Path> directories = found(part, 3);
        List<AutoCloseable> nodes = start(directories);
        AdminSession admin = new AdminSession(directories.getFirst(), ADMIN + 1);
        RecordedStore keys = new RecordedStore(version);
        try (StoreSession store = connect()) {
            keys.fill(store, "early");
            keys.fillLarge(store, "early");
            if (version >= 2) {
                keys.addUser(store);
                archive(admin, keys, store, part);
            }
        }
        // every second release has the manual mode, and encrypts its backups if it can
        if (version >= 3 && version % 2 == 1) {
            admin.post("/v1/upgrade/mode", Map.of("finalizes", "manual"));
        }
        for (AutoCloseable node : nodes) {
            node.close();
        }
        var _ = start(directories);
        try (StoreSession store = connect()) {
            keys.fill(store, "late");
            keys.fillLarge(store, "late");
            Files.write(part.resolve("contents.txt"), keys.contents(store));
        }
        if (version >= 2) {
            beginMove(admin);
        }
    }

    /// A backup, and an archive that reaches beyond a moment with known contents.
    private void archive(AdminSession admin, RecordedStore keys, StoreSession store, Path part)
            throws Exception {
        if (version >= 5 && version % 2 == 1) {
            Path key = Files.writeString(part.resolve("backup.key"), "0123456789abcdef".repeat(4));
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        }
        Files.write(part.resolve("backup.txt"), keys.contents(store));
        admin.post("/v1/backups/archive", backups(part));
        await("the archive has begun", () -> !admin.field("/v1/backups", "until").isEmpty());
        keys.fill(store, "archived");
        Files.write(part.resolve("archive.txt"), keys.contents(store));
        Instant moment = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 2);
        Files.writeString(part.resolve("moment.txt"), moment.toString());
        await("the moment has passed", () -> Instant.now().isAfter(moment.plusSeconds(1)));
        keys.fill(store, "beyond");
        await(
                "the archive has the moment",
                () -> Instant.parse(admin.field("/v1/backups", "until")).isAfter(moment));
        // a running archive would have the current build write to this absolute path
        admin.post("/v1/backups/stop", Map.of("directory", part.resolve("backups")));
    }

    /// The fields of a request that names the backups of a part.
    static Map<String, Object> backups(Path part) {
        Map<String, Object> fields = new HashMap<>(Map.of("directory", part.resolve("backups")));
        if (Files.exists(part.resolve("backup.key"))) {
            fields.put("key_file", part.resolve("backup.key"));
        }
        return fields;
    }

    /// One node that has restored some of the vShards of the store's archive.
    private void restore() throws Exception {
        List<Path> directories = found(home.resolve("restore"), 1);
        var _ = start(directories);
        connect().close();
        AdminSession admin = new AdminSession(directories.getFirst(), ADMIN + 1);
        Map<String, Object> source = backups(home.resolve("store"));
        source.put("at", Files.readString(home.resolve("store/moment.txt")));
        admin.post("/v1/backups/restore", source);
        await(
                "some vShards are restored",
                () -> Integer.parseInt(admin.field("/v1/backups", "vshards")) >= 200);
        requireUnderWay(Integer.parseInt(admin.field("/v1/backups", "vshards")) < 800);
    }

    /// An application. As for the store, only the writes before its restart are in files.
    private void program(String name) throws Exception {
        RecordedProgram program = RecordedProgram.named(name);
        Path part = Files.createDirectories(home.resolve(name));
        Path directory = part.resolve("node-1");
        program.found(directory);
        try (Quorate node = ready(program.start(directory))) {
            for (int i = 0; i < RecordedProgram.KEYS / 2; i++) {
                program.write(node, i);
            }
        }
        Quorate node = ready(program.start(directory));
        AdminSession admin = new AdminSession(directory, ADMIN + 1);
        // applications have an admin interface and backups from version 4 on
        if (version >= 4) {
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), admin.port());
            Class.forName("dev.quorate.admin.NodeAdmin")
                    .getMethod("start", Quorate.class, Path.class, InetSocketAddress.class)
                    .invoke(null, node, directory, address);
        }
        if (program.hasArchive()) {
            admin.post("/v1/backups/archive", backups(part));
            await("the archive has begun", () -> !admin.field("/v1/backups", "until").isEmpty());
        }
        for (int i = RecordedProgram.KEYS / 2; i < RecordedProgram.KEYS; i++) {
            program.write(node, i);
        }
        Instant written = Instant.now();
        Files.write(part.resolve("contents.txt"), program.read(node));
        if (program.hasArchive()) {
            // 0.2.0 stops an archive without waiting for the last writes
            await(
                    "the archive has all writes",
                    () -> Instant.parse(admin.field("/v1/backups", "until")).isAfter(written));
            admin.post("/v1/backups/stop", backups(part));
        } else if (version >= 4) {
            admin.post("/v1/backups/take", backups(part));
            admin.awaitJob();
        }
        if (version >= 4 && program.hasTwoGroups()) {
            beginMove(admin);
        }
    }

    private static Quorate ready(Quorate node) throws Exception {
        await("the node is ready", () -> node.awaitReady(Duration.ofSeconds(1)));
        return node;
    }

    /// Returns when some vShards have moved, and others have not.
    private static void beginMove(AdminSession admin) throws Exception {
        admin.post("/v1/groups/2/take", Map.of("first", 0, "last", MOVED - 1));
        await("the moves have begun", () -> admin.moves() > 0);
        long begun = admin.moves();
        await("a vShard has moved", () -> admin.moves() < begun);
        requireUnderWay(admin.moves() >= 32);
    }

    private static void requireUnderWay(boolean isUnderWay) {
        if (!isUnderWay) {
            throw new IllegalStateException("the work has ended too early; record again");
        }
    }

    private List<Path> found(Path part, int count) throws IOException {
        List<Founders.Founder> founders = new ArrayList<>();
        for (int n = 1; n <= count; n++) {
            Map<String, String> settings =
                    new HashMap<>(Map.of("journal.segment", "8MiB", "apply.flush-every", "1h"));
            if (version >= 2) {
                settings.put("redis.plain", address(PLAIN + n));
            }
            founders.add(
                    new Founders.Founder(
                            part.resolve("node-" + n),
                            address(LINKS + n),
                            address(REDIS + n),
                            address(ADMIN + n),
                            settings));
        }
        Founders.prepare(new Founders.Plan(founders, 2, count, part.resolve("ca")));
        return founders.stream().map(Founders.Founder::directory).toList();
    }

    static String address(int port) {
        return "127.0.0.1:" + port;
    }

    /// Starts nodes as `quorate start` does, and waits until they are ready.
    private static List<AutoCloseable> start(List<Path> directories) throws Exception {
        // not public in all releases
        Method start =
                Class.forName("dev.quorate.app.RunningNode").getDeclaredMethod("start", Path.class);
        start.setAccessible(true);
        List<AutoCloseable> nodes = new ArrayList<>();
        for (Path directory : directories) {
            nodes.add((AutoCloseable) start.invoke(null, directory));
        }
        for (int n = 1; n <= directories.size(); n++) {
            int port = REDIS + n;
            await(
                    "node " + n + " listens",
                    () -> {
                        new StoreSession(port).close();
                        return true;
                    });
        }
        return nodes;
    }

    private StoreSession connect() throws Exception {
        int port = (version >= 2 ? PLAIN : REDIS) + 1;
        await(
                "the store replies",
                () -> {
                    try (StoreSession store = new StoreSession(port)) {
                        return store.call("get a").equals(store.call("get b"));
                    }
                });
        return new StoreSession(port);
    }
}
