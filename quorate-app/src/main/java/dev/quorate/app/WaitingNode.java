package dev.quorate.app;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.systemd.SystemdNotifier;
import dev.quorate.internal.admin.http.AdminRoutes;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.formation.FirstStart;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;

/// A node with `cluster.founders` before it belongs to a cluster. It has no admin interface yet, so
/// a small server answers the probes on `admin.listen` (rule F5).
public final class WaitingNode {
    private static final String STATE = "starting";

    private WaitingNode() {}

    /// Creates the directory of a node that is configured by its environment. Commands recognize a
    /// node's directory by its `quorate.toml`.
    public static void createDirectory(Path directory, Map<String, String> environment)
            throws IOException {
        Path file = directory.resolve(QuorateConfig.FILE);
        boolean isConfigured =
                Stream.of(
                                SettingKey.CLUSTER_NAME,
                                SettingKey.CLUSTER_SECRET_FILE,
                                SettingKey.CLUSTER_FOUNDERS)
                        .anyMatch(key -> environment.containsKey(key.variable()));
        if (isConfigured && !Files.exists(file)) {
            new NodeDirectory(directory).create();
            DurableFiles.replace(
                    file,
                    Bytes.utf8("# Variables such as QUORATE_CLUSTER_NAME override this file.\n"),
                    Readers.ALL);
        }
    }

    /// Waits until the directory belongs to a cluster; returns at once if the node has no founders.
    ///
    /// @throws CommandFailure if the node cannot enter its cluster
    public static void awaitCluster(Path directory) throws InterruptedException {
        try {
            QuorateConfig config = QuorateConfig.load(directory);
            FirstStart start = new FirstStart(config);
            if (start.isNeeded()) {
                RunningNode.check(config);
                try (ScheduledExecutorService reports =
                        Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory())) {
                    var _ =
                            reports.scheduleWithFixedDelay(
                                    () ->
                                            SystemdNotifier.status(
                                                    System.getenv(),
                                                    STATE + ": " + start.waitingFor()),
                                    1,
                                    1,
                                    TimeUnit.SECONDS);
                    run(start, config.doors().admin());
                }
            }
        } catch (ConfigRefused | StartRefused e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private static void run(FirstStart start, String admin) throws InterruptedException {
        if (admin.isEmpty()) {
            start.run();
            return;
        }
        HttpServer probes;
        try {
            probes = HttpServer.create(RunningNode.address(admin), 0);
        } catch (IOException e) {
            throw new CommandFailure("Cannot listen on " + admin + ": " + e.getMessage(), e);
        }
        probes.createContext("/", exchange -> reply(exchange, start));
        // a client that sends slowly must not delay the probes
        probes.setExecutor(Thread::startVirtualThread);
        probes.start();
        try {
            start.run();
        } finally {
            probes.stop(0);
        }
    }

    private static void reply(HttpExchange exchange, FirstStart start) throws IOException {
        try (exchange) {
            boolean isLiveness = exchange.getRequestURI().getPath().equals("/health/live");
            Object document =
                    isLiveness
                            ? new AdminRoutes.Live(true, STATE, "")
                            : new AdminRoutes.Ready(false, STATE, start.waitingFor());
            byte[] body = new ObjectMapper().writeValueAsBytes(document);
            boolean isHead = exchange.getRequestMethod().equals("HEAD");
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(isLiveness ? 200 : 503, isHead ? -1 : body.length);
            if (!isHead) {
                exchange.getResponseBody().write(body);
            }
        }
    }
}
