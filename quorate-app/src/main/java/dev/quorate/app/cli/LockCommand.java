package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.client.CallRejectedException;
import dev.quorate.client.QuorateClient;
import dev.quorate.client.RemoteLock;
import dev.quorate.internal.node.config.Settings;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// `quorate lock`: runs a command under a fenced lock.
@Command(
        name = "lock",
        description = {
            "Runs a command while it holds a lock of the cluster, with the fencing token in"
                    + " QUORATE_LOCK_TOKEN. Write -- before the command.",
            "The exit code is that of the command; 75 if others held the lock all the time, and 76"
                    + " if it was lost, which stops the command and its children.",
        })
public final class LockCommand implements Callable<Integer> {
    private static final int NOT_ACQUIRED = 75;
    private static final int LOST = 76;
    private static final Duration OUTAGE = Duration.ofSeconds(8);

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments.")
    private List<String> command = new ArrayList<>();

    @Mixin private ClientOptions nodes = new ClientOptions();

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = WaitOrZero.class,
            description =
                    "How long to wait for other holders, such as 0s or 5m; default: no limit.")
    private Duration limit = ChronoUnit.FOREVER.getDuration();

    @Option(
            names = "--session",
            paramLabel = "TIME",
            description =
                    "When the lock of a lost machine is free, from 5s to 5m; default: 15s. After a"
                            + " loss the command has a sixth of it to stop.")
    private Duration session = Duration.ofSeconds(15);

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    /// Other options take only positive times.
    static final class WaitOrZero implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            try {
                return text.strip().matches("(?i)0+\\s*(ms|s|m|h|d)?")
                        ? Duration.ZERO
                        : Settings.parseDuration(text);
            } catch (IllegalArgumentException invalid) {
                throw new TypeConversionException(invalid.getMessage());
            }
        }
    }

    @Override
    @SuppressWarnings("try") // the shutdown hook closes the client, too
    public Integer call() throws IOException, InterruptedException {
        try (QuorateClient client = nodes.builder(spec).session(session).connect()) {
            LockedProcess process = new LockedProcess(session.dividedBy(6));
            // a signal frees the lock, or the place in its queue, but only after the command has
            // ended
            Runtime.getRuntime()
                    .addShutdownHook(
                            new Thread(() -> {
                                process.stopAndAwait();
                                client.close();
                            }));
            RemoteLock lock = acquire(client);
            if (lock == null) {
                return report(
                        NOT_ACQUIRED, "others hold the lock " + name + ": see `quorate locks`");
            }
            try (lock) {
                int code = process.run(command, environment(lock.token()), lock.lost());
                return lock.isHeld() || !client.isOpen()
                        ? code
                        : report(
                                LOST, "the lock " + name + " was lost, so the command was stopped");
            }
        } catch (CallRejectedException | IllegalArgumentException refused) {
            String cause = String.valueOf(refused.getMessage());
            throw new CommandFailure(
                    "The lock was not taken: " + cause + ClientOptions.remedy(cause), refused);
        }
    }

    /// A job outlasts an election in group 0, also if it does not wait for other holders.
    private @Nullable RemoteLock acquire(QuorateClient client) throws InterruptedException {
        long untilNanos = System.nanoTime() + OUTAGE.toNanos();
        while (true) {
            try {
                return client.tryLock(name, limit).orElse(null);
            } catch (CallRejectedException refused) {
                if (!refused.code().equals("TRYAGAIN") || System.nanoTime() - untilNanos > 0) {
                    throw refused;
                }
            }
        }
    }

    private int report(int code, String sentence) {
        spec.commandLine().getErr().println("quorate: " + sentence);
        spec.commandLine().getErr().flush();
        return code;
    }

    private Map<String, String> environment(long token) {
        Map<String, String> all = new HashMap<>(System.getenv());
        all.put("QUORATE_LOCK_NAME", name);
        all.put("QUORATE_LOCK_TOKEN", Long.toString(token));
        // the start script sets these for Java
        for (String variable : List.of("LC_ALL", "MALLOC_ARENA_MAX")) {
            String own = all.remove("QUORATE_CALLER_" + variable);
            if (own != null) {
                all.compute(variable, (_, _) -> own.isEmpty() ? null : own);
            }
        }
        return all;
    }
}
