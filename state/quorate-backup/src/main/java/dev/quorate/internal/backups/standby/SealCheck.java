package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backups.archive.ArchivePlan;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.export.ReplicaQueries;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.ClosedStates;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.runtime.StartCheck;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a restarted node from serving until it has read the end of its cluster's archive (rule
/// S14). A standby may have sealed that while the node was down; the check then closes the cluster.
///
/// If this node cannot read the archive, a new heartbeat of another node that writes it will do.
/// Without either, the node serves after a limit: a lost archive must not stop its cluster.
public final class SealCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SealCheck.class);
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    /// The limit, in times of [ArchiveTiming#takeover].
    private static final int LIMIT_FACTOR = 5;

    private final String cluster;
    private final Scheduler scheduler;
    private final RequestGateway gateway;
    private final MetadataPort zero;
    private final ClosedStates closedStates;
    private final Archives archives;
    private final ArchiveTiming timing;
    private final ReplicaQueries replicas;

    /// The first heartbeat that was read; 0 before.
    private long heardMicros;

    /// Opens locations.
    public interface Archives {
        /// Opens one, with its present keys.
        BackupCatalog open(TargetAddress target) throws IOException;
    }

    /// Starts a check for each node.
    public record Starter(Archives archives, ArchiveTiming timing) implements StartCheck {
        /// For real nodes.
        public Starter() {
            this(BackupCatalog::at, ArchiveTiming.DEFAULT);
        }

        @Override
        public void start(Node node, Runnable passed) {
            new SealCheck(node, archives, timing).start(passed);
        }
    }

    private SealCheck(StartCheck.Node node, Archives archives, ArchiveTiming timing) {
        cluster = node.view().cluster().toString();
        gateway = node.gateway();
        scheduler = gateway.scheduler();
        zero = node.zero();
        closedStates = node.closedStates();
        this.archives = archives;
        this.timing = timing;
        replicas = new ReplicaQueries(node.groups(), scheduler, node.view().self());
    }

    private void start(Runnable passed) {
        zero.sealGate().beginCheck();
        scheduler.spawn(() -> {
            // first, since a majority may return long after this node
            while (gateway.isOpen() && zero.confirmed(CONFIRMATION) == null) {
                scheduler.sleep(timing.round().toNanos() / 20);
            }
            ArchivePlan plan = ArchivePlan.in(zero.view().settings());
            if (plan != null && isWaiting()) {
                check(plan.target());
            }
            if (gateway.isOpen()) {
                zero.sealGate().endCheck();
                passed.run();
            }
        });
    }

    private boolean isWaiting() {
        return gateway.isOpen() && !zero.whyAwaitingArchive().isEmpty();
    }

    private void check(TargetAddress archive) {
        ArchiveSegment.Header head = awaitHead(archive);
        if (head != null
                && head.isOf(cluster)
                && head.ending() instanceof ArchiveSegment.Ending.Seal(String standby)) {
            LOG.warn("Cluster is closed at the start: its standby {} has taken over", standby);
            while (isWaiting()) {
                try {
                    closedStates.replace(null, HandOverState.fencing(standby));
                } catch (BackupCut.Failed later) {
                    LOG.debug("The seal is not recorded yet: {}", later.getMessage());
                }
                scheduler.sleep(timing.round().toNanos() / 20);
            }
        }
    }

    /// @return null if the node serves without it
    private ArchiveSegment.@Nullable Header awaitHead(TargetAddress archive) {
        Duration limit = timing.takeover().multipliedBy(LIMIT_FACTOR);
        long endNanos = scheduler.nanos() + limit.toNanos();
        long beganMicros = zero.nowMicros();
        CompletableFuture<ArchiveSegment.Header> head = readHead(archive);
        String cause = "it does not reply";
        for (boolean isFirst = true; isWaiting(); isFirst = false) {
            if (succeedsWithinRound(head)) {
                return head.resultNow();
            }
            if (head.isCompletedExceptionally()) {
                cause = PrintableText.line(String.valueOf(head.exceptionNow().getMessage()));
                head = readHead(archive);
            }
            if (isWrittenSince(beganMicros)) {
                return null;
            }
            if (scheduler.nanos() - endNanos >= 0) {
                LOG.warn(
                        "Node serves without having read the archive in {}. If a standby was"
                                + " promoted, stop this cluster. Cause: {}",
                        archive,
                        cause);
                return null;
            }
            if (isFirst) {
                LOG.info(
                        "Node waits up to {} s for the archive in {}, which shows whether a standby"
                                + " was promoted: {}",
                        limit.toSeconds(),
                        archive,
                        cause);
            }
        }
        return null;
    }

    private boolean succeedsWithinRound(CompletableFuture<?> read) {
        CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
        var _ = read.thenRun(() -> succeeded.complete(true));
        scheduler.after(timing.round().toNanos(), () -> succeeded.complete(false));
        return scheduler.join(succeeded);
    }

    /// On a thread of its own, since a location may hang.
    private CompletableFuture<ArchiveSegment.Header> readHead(TargetAddress archive) {
        CompletableFuture<ArchiveSegment.Header> head = new CompletableFuture<>();
        scheduler.spawn(() -> {
            try {
                ArchiveSegment.Header found =
                        archives.open(archive).segments().confirmedHead(lastBackupMicros());
                if (found == null) {
                    throw new IOException("this node finds no segment there");
                }
                head.complete(found);
            } catch (IOException | RuntimeException failure) {
                head.completeExceptionally(failure);
            }
        });
        return head;
    }

    /// Shortens the listing: a bucket that is never packed has 86,400 segments a day.
    private long lastBackupMicros() {
        try {
            String time = zero.view().settings().getOrDefault(ArchiveSettings.LAST_BACKUP, "");
            return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.parse(time));
        } catch (DateTimeParseException _) {
            return 0;
        }
    }

    /// Whether another node writes the archive, and so would meet a seal. The heartbeat must also
    /// be seen to advance, because the clocks may have been set back.
    private boolean isWrittenSince(long micros) {
        long stampMicros = replicas.heartbeat(zero.view()).stampMicros();
        heardMicros = heardMicros == 0 ? stampMicros : heardMicros;
        return stampMicros > Math.max(micros, heardMicros);
    }
}
