package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminRoutes.SafeToStop;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate safe-to-stop`: whether a node can stop without costing a group its majority.
@Command(
        name = "safe-to-stop",
        description = {
            "Says whether a node can stop now: every group in which it votes must have a majority"
                + " of other voters that run, have caught up and make progress. The answer reserves"
                + " nothing, so stop one node at a time.",
            "Exit code 0 if it can stop, 3 if it cannot, 1 if it does not answer.",
        })
public final class SafeToStopCommand implements Callable<Integer> {
    private static final int UNSAFE = 3;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            paramLabel = "NODE",
            arity = "0..1",
            converter = IdConverters.OfNode.class,
            description = "The node's number. Not needed if --dir or --admin names one node.")
    private @Nullable Long node;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "Waits this long for other replicas to return and catch up.")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() {
        if (node == null && options.endpoints().size() > 1) {
            throw new CommandFailure(
                    "Several nodes are named: add the number of one, such as `quorate safe-to-stop"
                            + " 2`.");
        }
        SafeToStop verdict = awaitVerdict();
        options.print(
                verdict,
                verdict.safe()
                        ? "Node %d can stop now.%n".formatted(verdict.node())
                        : "Node %d should not stop now: %s. See `quorate health`.%n"
                                .formatted(verdict.node(), verdict.cause()));
        return verdict.safe() ? 0 : UNSAFE;
    }

    private SafeToStop awaitVerdict() {
        long beganNanos = System.nanoTime();
        while (true) {
            boolean isLast = wait.compareTo(Duration.ofNanos(System.nanoTime() - beganNanos)) <= 0;
            try {
                SafeToStop verdict = ask();
                if (isLast || !verdict.waitingMayHelp()) {
                    return verdict;
                }
            } catch (CommandFailure silent) {
                throw new CommandFailure(
                        silent.getMessage()
                                + " Only a running node can say whether it is safe to stop.",
                        silent);
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private SafeToStop ask() {
        Long wanted = node;
        return options.first((client, endpoint) ->
                client.safeToStop(wanted == null ? endpoint : endpoint.to(wanted)));
    }
}
