package dev.quorate.app.cli;

import dev.quorate.app.cluster.ClusterLocator;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DevCluster;
import dev.quorate.app.cluster.DevClusterDirectory;
import dev.quorate.app.cluster.DevLayout;
import dev.quorate.app.cluster.DevOptions;
import dev.quorate.app.cluster.DirectoryLock;
import dev.quorate.app.cluster.EngineKind;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate dev`: a whole cluster on this machine, for trials and development.
@Command(
        name = "dev",
        description = {
            "Starts a cluster of real processes on this machine, encrypted and durable, and runs"
                    + " until Ctrl-C.",
            "Its data survives a stop; --fresh deletes it.",
        })
public final class DevCommand implements Callable<Integer> {
    private static final Duration READY = Duration.ofMinutes(3);
    private static final String LOCK = "dev.lock";

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes (default: 3).")
    private @Nullable Integer nodes;

    @Option(names = "--groups", paramLabel = "G", description = "Number of groups (default: 16).")
    private @Nullable Integer groups;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory of the cluster (default: .quorate/dev).")
    private @Nullable Path directory;

    @Option(
            names = "--redis-port",
            paramLabel = "PORT",
            description =
                    "Node i serves Redis Cluster clients at PORT + i - 1; 0: any (default: 7001)."
                        + " It serves other Redis clients at PORT - 1 + 100 (i - 1), and reads from"
                        + " replicas at PORT + 9 + i, or at any port if these are in use.")
    private @Nullable Integer redisPort;

    @Option(
            names = "--admin-port",
            paramLabel = "PORT",
            description = "Node i serves its status at PORT + i - 1; 0: any (default: 8081).")
    private @Nullable Integer adminPort;

    @Option(
            names = "--engine",
            paramLabel = "ENGINE",
            description = "rocksdb (default), or memory: each node keeps a copy in a file.")
    private @Nullable EngineKind engine;

    @Option(names = "--fresh", description = "Deletes an existing cluster in the directory first.")
    private boolean fresh;

    @Mixin private Confirmation confirmation = new Confirmation();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "A setting for every node of a new cluster, except addresses; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "Written as JSON when every group has a leader.")
    private @Nullable Path readyFile;

    @Override
    public Integer call() throws IOException {
        Path where = directory == null ? ClusterLocator.DEFAULT_DIRECTORY : directory;
        Path absolute = where.toAbsolutePath().normalize();
        DevOptions options =
                new DevOptions(absolute, nodes, groups, redisPort, adminPort, engine, settings);
        try (DirectoryLock _ = DirectoryLock.take(absolute, LOCK, inUse(absolute))) {
            if (readyFile != null) {
                Files.deleteIfExists(readyFile);
            }
            DevLayout layout = open(options);
            return run(new DevCluster(absolute, layout, this::say), layout);
        }
    }

    private DevLayout open(DevOptions options) throws IOException {
        if (fresh && Files.exists(options.directory().resolve("node-1"))) {
            confirmation.require("Delete the cluster in %s?".formatted(options.directory()));
        }
        if (!fresh && !settings.isEmpty() && DevLayout.read(options.directory()) != null) {
            say(
                    "The cluster exists and keeps its settings. To change them, edit quorate.toml"
                            + " of each node, or add --fresh to delete the cluster.");
        }
        try {
            return DevClusterDirectory.open(options, fresh);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("No cluster was created: " + e.getMessage() + ".", e);
        }
    }

    private static String inUse(Path directory) {
        return "Another `quorate dev` is running the cluster in "
                + directory
                + ". Stop it first, or choose another --dir.";
    }

    private int run(DevCluster cluster, DevLayout layout) throws IOException {
        Thread hook = Thread.ofPlatform().name("dev-stop").unstarted(() -> stop(cluster));
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            say(
                    "Starting "
                            + layout.nodes().size()
                            + (layout.nodes().size() == 1 ? " node with " : " nodes with ")
                            + layout.groups()
                            + " groups ...");
            cluster.start();
            cluster.awaitReady(READY);
            ReadyFile ready = cluster.readyFile();
            explain(ready);
            if (readyFile != null) {
                ready.write(readyFile);
            }
            cluster.watch(startCommand());
            return 0;
        } catch (IOException | CommandFailure e) {
            cluster.close();
            throw e;
        }
    }

    private void stop(DevCluster cluster) {
        say("Stopping all nodes ...");
        cluster.close();
    }

    private void explain(ReadyFile ready) {
        ReadyFile.Node first = ready.nodes().getFirst();
        ReadyFile.Node last = ready.nodes().getLast();
        String port = port(first.redis());
        say("Ready: cluster " + ready.clusterId());
        for (ReadyFile.Node node : ready.nodes()) {
            say(
                    "  node %d  pid %-7d redis %s  admin %s  %s"
                            .formatted(
                                    node.id(), node.pid(), node.redis(), node.admin(), node.dir()));
        }
        say("Try, in another terminal:");
        if (first.plain().isEmpty()) {
            say("  redis-cli -c -p " + port + " set hello world");
        } else {
            say("  redis-cli -p " + port(first.plain()) + " set hello world");
            say("  redis-cli -c -p " + port + " get hello    # as a Redis Cluster client");
        }
        say("  redis-benchmark --cluster -p " + port + " -t set,get -n 100000 -P 16");
        say("  " + command() + " status" + dirOption());
        say(
                "  kill -9 %d    # node %d stops%s"
                        .formatted(
                                last.pid(),
                                last.id(),
                                ready.nodes().size() > 2 ? ", the cluster continues" : ""));
        say("  " + startCommand() + last.dir() + "    # starts it again");
        say("Ctrl-C stops all nodes; the data stays.");
    }

    private static String port(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    private String dirOption() {
        return directory == null ? "" : " --dir " + directory;
    }

    private static String startCommand() {
        return command() + " start --dir ";
    }

    private static String command() {
        return System.getProperty("quorate.command", "quorate");
    }

    private void say(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
