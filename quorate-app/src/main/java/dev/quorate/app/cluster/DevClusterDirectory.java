package dev.quorate.app.cluster;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.node.Founders;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Creates the directory of a `dev` cluster, or opens an existing one.
public final class DevClusterDirectory {
    private static final int REPLICAS = 3;

    /// Distance between the ports for clients without cluster support: 7000, 7100, 7200.
    private static final int PLAIN_STEP = 100;

    /// Distance of the ports for reads from replicas: 7011, 7012, 7013.
    private static final int REPLICA_STEP = 10;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private DevClusterDirectory() {}

    /// Opens the cluster in the directory, or creates one. The caller holds the directory's lock.
    ///
    /// @param fresh whether to delete an existing cluster first
    public static DevLayout open(DevOptions options, boolean fresh) throws IOException {
        Path home = options.directory();
        DevLayout there = fresh ? null : DevLayout.read(home);
        if (there != null) {
            there.mustMatch(options);
            there.nodes().forEach(node -> FreePorts.reserveAgain(node.linksPort()));
            return there;
        }
        empty(home, fresh);
        return make(options);
    }

    private static DevLayout make(DevOptions options) throws IOException {
        Path home = options.directory();
        int count = DevOptions.or(options.nodes(), DevOptions.NODES);
        int groups = DevOptions.or(options.groups(), DevOptions.GROUPS);
        EngineKind engine = DevOptions.or(options.engine(), EngineKind.ROCKSDB);
        int redisPort = DevOptions.or(options.redisPort(), DevOptions.REDIS_PORT);
        int adminPort = DevOptions.or(options.adminPort(), DevOptions.ADMIN_PORT);
        FreePorts ports = new FreePorts(new Random());
        List<DevLayout.Node> nodes = new ArrayList<>();
        List<Founders.Founder> founders = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int id = i + 1;
            DevLayout.Node node =
                    new DevLayout.Node(
                            id,
                            "node-" + id,
                            port(ports, redisPort, i, "the Redis port of node " + id),
                            port(ports, adminPort, i, "the admin port of node " + id),
                            ports.any(),
                            wanted(ports, redisPort, PLAIN_STEP * i - 1),
                            wanted(ports, redisPort, REPLICA_STEP + i));
            nodes.add(node);
            founders.add(
                    new Founders.Founder(
                            home.resolve(node.dir()),
                            "127.0.0.1:" + node.linksPort(),
                            node.redis(),
                            "127.0.0.1:" + node.adminPort(),
                            settings(options, engine, node)));
        }
        ClusterId cluster =
                Founders.prepare(new Founders.Plan(founders, groups, REPLICAS, home.resolve("ca")));
        DevLayout layout = new DevLayout(cluster.toString(), groups, engine, nodes);
        layout.write(home);
        return layout;
    }

    private static Map<String, String> settings(
            DevOptions options, EngineKind engine, DevLayout.Node node) {
        Map<String, String> settings = new TreeMap<>(options.settings());
        settings.putIfAbsent("engine.kind", engine.toString());
        settings.put("redis.plain", node.plain());
        settings.put("redis.replica", "127.0.0.1:" + node.replicaPort());

        return settings;
    }

    private static int port(FreePorts ports, int first, int offset, String purpose) {
        return first == 0 ? ports.any() : ports.take(first + offset, purpose);
    }

    /// A port at this distance from the first Redis port. If it is in use, any free one: other
    /// programs listen on 7000, too.
    private static int wanted(FreePorts ports, int redisPort, int distance) {
        int port = redisPort + distance;
        return redisPort > 1 && ports.isFree(port)
                ? ports.take(port, "a further Redis port")
                : ports.any();
    }

    /// Deletes the nodes and the authority in a directory, and no other files.
    private static void empty(Path home, boolean fresh) throws IOException {
        List<Path> parts;
        try (Stream<Path> children = Files.list(home)) {
            parts = children.filter(DevClusterDirectory::ours).sorted().toList();
        }
        // without dev.json and --fresh, only the remains of an interrupted creation may be deleted
        if (!fresh && parts.stream().anyMatch(part -> Files.exists(part.resolve("catalog")))) {
            throw new CommandFailure(
                    home
                            + " contains nodes but no dev.json. Choose another --dir, or add"
                            + " --fresh to delete them.");
        }
        Files.deleteIfExists(home.resolve("dev.json"));
        for (Path part : parts) {
            PidFile.process(part).ifPresent(left -> NodeProcess.stop(left, STOP_TIMEOUT));
            DurableFiles.deleteTree(part);
        }
    }

    private static boolean ours(Path child) {
        return child.endsWith("ca") || isNode(child);
    }

    static boolean isNode(Path child) {
        return String.valueOf(child.getFileName()).matches("node-\\d+");
    }
}
