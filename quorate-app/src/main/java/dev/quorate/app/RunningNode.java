package dev.quorate.app;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.HostMachine;
import dev.quorate.app.cluster.MemoryPlan;
import dev.quorate.app.systemd.SystemdNotifier;
import dev.quorate.app.tracing.TraceExporter;
import dev.quorate.internal.admin.http.AdminServer;
import dev.quorate.internal.admin.http.AdminTlsFiles;
import dev.quorate.internal.admin.http.TlsFilesRefused;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.server.ListenerSettings;
import dev.quorate.internal.node.config.AnnouncedAddress;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.rows.engine.EngineFailure;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node with its listeners: state machines, replication, Redis server (once the node is ready)
/// and admin interface. They start in this order and close in reverse order, after the node has
/// handed over its leadership. [#close] may be called from any thread, repeatedly.
public final class RunningNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Quorate quorate;
    private @Nullable TraceExporter traces;
    private final @Nullable RedisListener redis;
    private final @Nullable NodeAdmin admin;

    private RunningNode(QuorateConfig config) throws IOException {
        check(config);
        CompanionSettings.warnings(config)
                .forEach(warning -> LOG.warn("Setting ignored: {}", warning));
        PrivateFiles.protect(config);
        NodeMemory memory = NodeMemory.of(config);
        memory.log();
        try {
            KvStateMachines machines = machines(config, memory);
            parts.push(machines);
            quorate = Quorate.start(config, machines);
            parts.push(quorate);
            redis = redis(config);
            admin = admin(config, machines, memory);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /// Starts the node in a directory.
    ///
    /// @throws CommandFailure if it cannot start; the message gives the reason
    public static RunningNode start(Path directory) {
        try {
            return new RunningNode(QuorateConfig.load(directory));
        } catch (ConfigRefused | StartRefused | EngineFailure | TlsFilesRefused e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            String sentence = ErrorMessages.sentence(e);
            throw new CommandFailure(sentence == null ? e.toString() : sentence, e);
        } catch (IllegalStateException | UncheckedIOException e) {
            // an address of the links or of the admin interface that cannot be bound
            throw new CommandFailure(
                    "The node in " + directory + " cannot start: " + e.getMessage(), e);
        }
    }

    /// Checks the memory, and the addresses and guards of the listeners before anything is started.
    ///
    /// @throws CommandFailure or [ConfigRefused] if one cannot be used
    public static void check(QuorateConfig config) {
        MemoryPlan.check(config, HostMachine.of(config.directory()));
        CompanionSettings.requireGuards(config);
        AnnouncedAddress.redis(config.doors());
        ListenerSettings.listeners(config.doors())
                .forEach(one -> address(one.host() + ":" + one.port()));
        if (!config.doors().admin().isEmpty()) {
            address(config.doors().admin());
        }
        var _ = secure(config);
        var _ = TracingHeaders.read(config);
    }

    /// Opens the state machines of the node in a directory.
    public static KvStateMachines machines(QuorateConfig config) throws IOException {
        return machines(config, NodeMemory.of(config));
    }

    private static KvStateMachines machines(QuorateConfig config, NodeMemory memory)
            throws IOException {
        Path data = new NodeDirectory(config.directory()).data();
        Files.createDirectories(data);
        return config.doors().engine().equals("memory")
                ? KvStateMachines.memory(data)
                : KvStateMachines.rocks(data, memory.plan().storeBytes());
    }

    private @Nullable RedisListener redis(QuorateConfig config) throws IOException {
        if (ListenerSettings.listeners(config.doors()).isEmpty()) {
            return null;
        }
        ListenerOptions options = ListenerSettings.options(quorate);
        QuorateConfig.TracingSettings tracing = config.doors().tracing();
        if (!tracing.endpoint().isEmpty()) {
            traces =
                    new TraceExporter(
                            tracing,
                            TracingHeaders.read(config),
                            Version.current(),
                            quorate.view().cluster().toString(),
                            quorate.view().self().value());
            parts.push(traces);
            options = options.withTracer(traces);
        }
        RedisListener listener = RedisListener.begin(quorate, options);
        parts.push(listener);
        // pushed last, so it runs first: no group should be led here when the Redis listener closes
        parts.push(quorate::drain);
        return listener;
    }

    private @Nullable NodeAdmin admin(
            QuorateConfig config, KvStateMachines machines, NodeMemory memory) throws IOException {
        String plain = config.doors().admin();
        AdminServer.TlsListener secure = secure(config);
        if (plain.isEmpty() && secure == null) {
            return null;
        }
        NodeAdmin started =
                NodeAdmin.start(
                        quorate,
                        config.directory(),
                        plain.isEmpty() ? null : address(plain),
                        secure,
                        new RedisReports(
                                redis,
                                traces,
                                new ListenerSecurity(
                                        config,
                                        redis == null ? null : redis.options(),
                                        quorate.settings()),
                                machines::property,
                                memory));
        parts.push(started);
        return started;
    }

    private static AdminServer.@Nullable TlsListener secure(QuorateConfig config) {
        QuorateConfig.AdminTls files = config.doors().adminTls();
        return files.listen().isEmpty()
                ? null
                : AdminTlsFiles.listener(address(files.listen()), config.directory(), files);
    }

    static InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, colon).replace("[", "").replace("]", "");
        InetSocketAddress address =
                new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
        if (address.isUnresolved()) {
            throw new CommandFailure("The address " + text + " cannot be resolved.");
        }
        return address;
    }

    /// What the systemd notifier observes. The node is not ready before it has caught up, and it
    /// does not work while its disk hangs.
    public SystemdNotifier.Watch watch() {
        return new SystemdNotifier.Watch(
                () -> {
                    Lifecycle state = quorate.lifecycle();
                    String behind =
                            state instanceof Lifecycle.Ready
                                    ? quorate.internal().health().whyCatchingUp()
                                    : "";
                    return behind.isEmpty() ? state : new Lifecycle.Degraded(behind);
                },
                () ->
                        quorate.internal().health().whyHung().isEmpty()
                                ? quorate.status().counts().turns()
                                : -1);
    }

    /// A sentence for the log.
    public String describe() {
        return "Node "
                + quorate.view().self()
                + " of cluster "
                + quorate.view().cluster()
                + " started; admin interface: "
                + (admin == null ? "none" : admin.url())
                + ".";
    }

    /// Waits until the node has stopped or failed.
    public Lifecycle awaitEnd() throws InterruptedException {
        CompletableFuture<Lifecycle> ended = quorate.ended();
        if (redis != null) {
            var _ = redis.failed().thenAccept(why -> ended.complete(new Lifecycle.Failed(why)));
        }
        // the node handles failures of its own threads; this handles those of the listeners
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            LOG.error("Thread {} has failed", thread.getName(), failure);
            if (thread.getName().startsWith("quorate-")) {
                ended.complete(
                        new Lifecycle.Failed(
                                "the thread " + thread.getName() + " has failed: " + failure));
            }
        });
        try {
            return ended.get();
        } catch (ExecutionException | CancellationException e) {
            return new Lifecycle.Failed(e.toString());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        IOException failed = null;
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception e) {
                // the other parts must be closed, too
                failed =
                        failed == null
                                ? new IOException("an error occurred while the node was closing", e)
                                : failed;
            }
        }
        if (failed != null) {
            throw failed;
        }
    }
}
