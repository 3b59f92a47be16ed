package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.ClosedStates;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the state of a closed cluster on one node, and starts its work when it is this node's
/// turn. The work has its own thread, so an archive that hangs blocks neither a takeover nor a
/// promotion. Thread-safe.
public final class StandbyDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyDriver.class);

    /// The pause after a failure that needs an operator, in times of [ArchiveTiming#takeover].
    private static final int STOPPED_FACTOR = 3;

    /// Looks at the archive in each [ArchiveTiming#round] while the source writes.
    private static final int LOOKS_PER_ROUND = 2;

    private final StandbyHost host;
    private final ArchiveTiming timing;
    private final AtomicInteger working = new AtomicInteger();

    /// The state for which work was last started here, or that it has recorded.
    private volatile @Nullable ClosedState adopted;

    private volatile boolean isClosed;

    // owned by the loop
    private @Nullable ClosedState seen;
    private long seenNanos;

    /// Creates the driver of a node.
    public StandbyDriver(StandbyHost host, ArchiveTiming timing) {
        this.host = host;
        this.timing = timing;
    }

    /// Begins the loop.
    public void start() {
        host.scheduler()
                .spawn(() -> {
                    while (!isClosed) {
                        ClosedState state = host.state().closedStates().seen();
                        if (!Objects.equals(state, seen)) {
                            seen = state;
                            seenNanos = host.scheduler().nanos();
                        }
                        if (state != null && isTurn(state, host.scheduler().nanos() - seenNanos)) {
                            begin(state);
                        }
                        host.scheduler().sleep(timing.round().toNanos() / (state == null ? 1 : 4));
                    }
                });
    }

    /// Acts at once on what a command has recorded through this node.
    public void wake() {
        ClosedState state;
        try {
            state = host.state().closedStates().confirmed();
        } catch (BackupCut.Failed _) {
            return; // the loop sees it later
        }
        if (state != null && isTurn(state, state instanceof HandOverState ? Long.MAX_VALUE : 0)) {
            begin(state);
        }
    }

    /// Nodes wait for different times, so that few of them act at once.
    private boolean isTurn(ClosedState state, long unchangedNanos) {
        long takeoverNanos = timing.takeover().toNanos();
        return switch (state) {
            case EmptyStandby _ -> false;
            case HandOverState handOver ->
                    HandOver.isDue(handOver)
                            && working.get() == 0
                            && unchangedNanos >= host.rank() * timing.round().toNanos();
            case StandbyState standby when standby.loader().node().equals(host.self()) ->
                    working.get() == 0 || isLaterThanAdopted(standby);
            case StandbyState standby ->
                    working.get() == 0
                            && host.mayLoad()
                            && unchangedNanos
                                    >= (host.isLinked(standby.loader().node())
                                                    ? timing.retry().toNanos()
                                                    : 2 * takeoverNanos)
                                            + host.rank() * takeoverNanos;
        };
    }

    /// Whether a newer claim has replaced this node's loader.
    private boolean isLaterThanAdopted(StandbyState state) {
        return !(adopted instanceof StandbyState last)
                || last.number() != state.number()
                || last.loader().attempt() < state.loader().attempt();
    }

    private void begin(ClosedState state) {
        adopted = state;
        working.incrementAndGet();
        host.scheduler()
                .spawn(() -> {
                    try {
                        switch (state) {
                            case EmptyStandby _ -> {}
                            case HandOverState handOver -> advance(handOver);
                            case StandbyState standby -> load(standby);
                        }
                    } finally {
                        working.decrementAndGet();
                    }
                });
    }

    private void advance(HandOverState state) {
        try {
            new HandOver(host, timing).advance(state);
        } catch (BackupCut.Failed later) {
            LOG.debug("The hand-over does not advance: {}", later.getMessage());
        }
    }

    private void load(StandbyState before) {
        LoaderClaim claim = null;
        try {
            requireArchive(before);
            adopted = before.claimedBy(host.self(), 0);
            claim = new LoaderClaim(host, timing, before, () -> isClosed);
            if (claim.state().stage() != StandbyState.Stage.OPENING) {
                // S5: the program may have changed, and a promotion must fail before it seals
                claim.requireReadable(claim.kept().manifest());
            }
            if (claim.state().stage() == StandbyState.Stage.COPYING) {
                BaseCopy.load(claim);
            }
            if (claim.state().stage() == StandbyState.Stage.FOLLOWING) {
                follow(claim);
            }
            new Promotion(claim).run();
            if (claim.state().stage() == StandbyState.Stage.FOLLOWING) {
                host.scheduler().sleep(timing.takeover().toNanos());
            }
        } catch (IOException | RuntimeException failure) {
            failed(claim == null ? before : claim.state(), failure);
        }
    }

    /// A node that cannot read the archive leaves the claim to others.
    private void requireArchive(StandbyState state) throws IOException {
        if (state.stage() == StandbyState.Stage.OPENING
                || (state.stage() == StandbyState.Stage.UNSEALED && state.isWhole())) {
            return;
        }
        BackupCatalog catalog = host.open(TargetAddress.of(state.source().target()));
        if (catalog.segments().head(0) == null) {
            throw new BackupFailed(
                    catalog
                            + " has no archive any more: mount its disk, or give the nodes access"
                            + " to it");
        }
    }

    /// Ends only with a failure, such as the loss of the claim.
    private void follow(LoaderClaim claim) throws IOException {
        SegmentBatches batches = new SegmentBatches(claim);
        long shortestNanos = timing.round().toNanos() / LOOKS_PER_ROUND;
        long pauseNanos = shortestNanos;
        while (true) {
            if (batches.loadNext()) {
                pauseNanos = shortestNanos;
                continue;
            }
            StandbyState state = claim.state();
            if (claim.isDue()
                    || !state.loader().problem().isEmpty()
                    || (pauseNanos == shortestNanos
                            && state.progress().tail() != StandbyState.Tail.CHANGES)) {
                batches.requireEnd();
                claim.requireReadable(claim.kept().manifest()); // tasks are registered at any time
                claim.record(
                        state.working().with(state.progress().caughtUp(host.state().nowMicros())));
            }
            host.scheduler().sleep(pauseNanos);
            claim.requireWanted();
            boolean expectsMore =
                    state.progress().tail() == StandbyState.Tail.CHANGES
                            && state.lagMicros(host.state().nowMicros())
                                    < TimeUnit.MICROSECONDS.convert(timing.takeover());
            pauseNanos =
                    expectsMore
                            ? shortestNanos
                            : Math.min(2 * pauseNanos, timing.takeover().toNanos());
        }
    }

    private void failed(StandbyState state, Exception failure) {
        boolean stops = failure instanceof BackupFailed;
        String cause =
                failure instanceof BackupCut.Failed
                        ? String.valueOf(failure.getMessage())
                        : host.explain(failure, TargetAddress.of(state.source().target()));
        String sentence = ArchiveSettings.sentence(cause);
        ClosedStates states = host.state().closedStates();
        // while it opens, the problem is the cause of its loss
        if (!isClosed
                && state.stage() != StandbyState.Stage.OPENING
                && state.loader().node().equals(host.self())
                && !state.loader().equals(state.loader().reporting(sentence, stops))) {
            try {
                states.replace(state, state.with(state.loader().reporting(sentence, stops)));
                LOG.warn("The standby does not advance: {}", sentence);
            } catch (BackupCut.Failed _) {
                // another node has taken over, or the next attempt reports it
            }
        }
        host.scheduler()
                .sleep(
                        stops || !state.loader().node().equals(host.self())
                                ? STOPPED_FACTOR * timing.takeover().toNanos()
                                : timing.round().toNanos());
    }

    /// Ends the work after its present step.
    @Override
    public void close() {
        isClosed = true;
    }
}
