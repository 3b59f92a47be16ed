package dev.quorate.app.cli;

import dev.quorate.app.ErrorMessages;
import dev.quorate.app.NodeLog;
import dev.quorate.app.RunningNode;
import dev.quorate.app.WaitingNode;
import dev.quorate.app.cluster.ClusterLocator;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DirectoryLock;
import dev.quorate.app.cluster.PidFile;
import dev.quorate.app.systemd.SystemdNotifier;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate start`: runs a node in this process until it is stopped.
@Command(
        name = "start",
        description = {
            "Runs the node in a directory until SIGTERM or Ctrl-C.",
            "With cluster.founders, an empty directory founds or joins that cluster.",
            "Logs to node.log in that directory, and to standard error.",
        })
public final class StartCommand implements Callable<Integer> {
    /// Seconds for which Java remembers the addresses of a host name. Its 30 seconds would delay
    /// the links to a node that comes back with another address, as pods of Kubernetes do.
    private static final String NAMES_CACHE = "networkaddress.cache.ttl";

    /// `EX_CONFIG` of `sysexits.h`.
    private static final int INVALID_SETTINGS = 78;

    private static final Logger LOG = LoggerFactory.getLogger(StartCommand.class);

    /// Netty follows one buffer in a hundred to report leaks, with a stack trace for each step.
    private static final String LEAK_DETECTION = "io.netty.leakDetection.level";

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "The node's directory.")
    private Path directory = Path.of("");

    @Option(names = "--quiet", description = "Logs to node.log only.")
    private boolean quiet;

    @Option(
            names = "--service",
            description =
                    "Exits with 78 instead of 1 if the settings are missing or invalid, so that a"
                            + " service manager need not retry.")
    private boolean isService;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            return run();
        } catch (CommandFailure failure) {
            boolean isOfSettings =
                    failure.getCause() instanceof ConfigRefused
                            || !Files.exists(directory.resolve(QuorateConfig.FILE));
            if (!isService || !isOfSettings) {
                throw failure;
            }
            spec.commandLine().getErr().println("quorate: " + failure.getMessage());
            SystemdNotifier.status(System.getenv(), String.valueOf(failure.getMessage()));
            return INVALID_SETTINGS;
        }
    }

    private int run() throws IOException, InterruptedException {
        System.setProperty(LEAK_DETECTION, System.getProperty(LEAK_DETECTION, "disabled"));
        if (Security.getProperty(NAMES_CACHE) == null) {
            Security.setProperty(NAMES_CACHE, "1");
        }
        Path absolute = directory.toAbsolutePath().normalize();
        WaitingNode.createDirectory(absolute, System.getenv());
        ErrorMessages.requireNode(absolute);
        String refusal = "The node in " + absolute + " is running already.";
        try (DirectoryLock _ = DirectoryLock.take(absolute, "node.lock", refusal)) {
            NodeLog.to(absolute, !quiet);
            PidFile.writeOwn(absolute);
            ClusterLocator.recordOwn(absolute);
            WaitingNode.awaitCluster(absolute);
            try (RunningNode node = RunningNode.start(absolute);
                    SystemdNotifier _ = SystemdNotifier.start(System.getenv(), node.watch())) {
                return serve(absolute, node);
            }
        } catch (CommandFailure failure) {
            LOG.error("{}", failure.getMessage());
            throw failure;
        }
    }

    private static int serve(Path directory, RunningNode node)
            throws InterruptedException, IOException {
        Thread hook = Thread.ofPlatform().name("stop").unstarted(() -> stop(directory, node));
        Runtime.getRuntime().addShutdownHook(hook);
        LOG.info("{}", node.describe());
        return switch (node.awaitEnd()) {
            case Lifecycle.Failed(String reason) ->
                    throw new CommandFailure("The node failed: " + reason);
            case Lifecycle.Removed(String why) -> {
                LOG.warn("This node was removed from its cluster: {}", why);
                PidFile.removeOwn(directory);
                yield 0;
            }
            case Lifecycle _ -> {
                // the shutdown hook has stopped the node; the process may end when the hook has
                hook.join();
                yield 0;
            }
        };
    }

    private static void stop(Path directory, RunningNode node) {
        LOG.info("Stopping.");
        try {
            node.close();
            PidFile.removeOwn(directory);
            LOG.info("Stopped.");
        } catch (IOException | RuntimeException e) {
            LOG.error("Error while stopping the node", e);
        }
    }
}
