package dev.quorate.app.cli;

import java.time.Duration;
import picocli.CommandLine.Option;

/// Options of commands that can wait until the cluster has completed their request.
final class WaitOptions {
    @Option(
            names = "--wait",
            description = "Waits until the cluster has completed this, and shows the progress.")
    private boolean waits;

    @Option(
            names = "--timeout",
            defaultValue = "10m",
            paramLabel = "DURATION",
            description =
                    "How long to wait (default: ${DEFAULT-VALUE}); the cluster continues in any"
                            + " case.")
    private Duration timeout = Duration.ofMinutes(10);

    boolean waits() {
        return waits;
    }

    Duration timeout() {
        return timeout;
    }
}
