package dev.quorate.internal.node.runtime;

import dev.quorate.internal.node.Scheduler;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The check of a node that lacks `quorate-backup`. If its cluster has an archive, it waits as long
/// as for one that is out of reach.
final class WithoutArchives implements StartCheck {
    private static final Logger LOG = LoggerFactory.getLogger(WithoutArchives.class);
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final long POLL_NANOS = 50_000_000;

    @Override
    public void start(Node node, Runnable passed) {
        RequestGateway gateway = node.gateway();
        MetadataPort zero = node.zero();
        Scheduler scheduler = gateway.scheduler();
        zero.sealGate().beginCheck();
        scheduler.spawn(() -> {
            while (gateway.isOpen() && zero.confirmed(CONFIRMATION) == null) {
                scheduler.sleep(POLL_NANOS);
            }
            if (!zero.whyAwaitingArchive().isEmpty()) {
                LOG.warn(
                        "Node cannot read the archive, which shows whether a standby was promoted,"
                            + " and waits up to {} s for another node to do so. Add quorate-backup,"
                            + " with its files in META-INF/services",
                        LIMIT.toSeconds());
            }
            long endNanos = scheduler.nanos() + LIMIT.toNanos();
            while (gateway.isOpen()
                    && !zero.whyAwaitingArchive().isEmpty()
                    && scheduler.nanos() - endNanos < 0) {
                scheduler.sleep(POLL_NANOS);
            }
            if (gateway.isOpen()) {
                zero.sealGate().endCheck();
                passed.run();
            }
        });
    }
}
