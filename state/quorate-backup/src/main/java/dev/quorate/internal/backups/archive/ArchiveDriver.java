package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ChangeSource;
import dev.quorate.internal.backups.export.ChangesMissed;
import dev.quorate.internal.backups.export.ReplicaFollower;
import dev.quorate.internal.backups.objects.RequestRetries;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.ClosedStates;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the effects of one node's [ArchiveControl], one after the other, until it is closed. A
/// target that hangs blocks only this loop; another node then takes over. Thread-safe.
public final class ArchiveDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveDriver.class);

    /// Changes of users that one segment stores; of more, only the last one is added.
    private static final int USER_CHANGES_MAX = 16;

    private final ArchiveHost host;
    private final ArchivePlan plan;
    private final ArchiveTiming timing;
    private final ReplicaFollower.Bounds bounds;
    private final ArchiveControl control;
    private final BlockingDeque<SavedUsers.Since> users =
            new LinkedBlockingDeque<>(USER_CHANGES_MAX);
    private final ArchiveInspector inspector;
    private final CurrentManifest manifest;
    private final AtomicLong storedBytes = new AtomicLong();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /// Whether to create the directory. Not after a restart: its disk may not be mounted.
    private volatile boolean creates;

    private volatile boolean isClosed;
    private volatile ArchiveStatus status;
    private @Nullable ReplicaFollower follower;
    private @Nullable SavedUsers noted;

    /// Creates the driver of a node.
    ///
    /// @param isStarter whether this node was asked to begin the archive
    public ArchiveDriver(
            ArchiveHost host,
            ArchivePlan plan,
            ArchiveTiming timing,
            ReplicaFollower.Bounds bounds,
            boolean isStarter) {
        this.host = host;
        this.plan = plan;
        this.timing = timing;
        this.bounds = bounds;
        creates = isStarter;
        inspector = new ArchiveInspector(host, plan, timing);
        manifest = new CurrentManifest(timing);
        control =
                new ArchiveControl(
                        plan.id(), host.self(), isStarter, timing, host.scheduler().nanos());
        status = control.status();
    }

    /// Begins the loop.
    ///
    /// @param delay before its first step
    public void start(Duration delay) {
        host.scheduler()
                .spawn(() -> {
                    try {
                        sleep(delay.toNanos());
                        run();
                    } finally {
                        ended.complete(true);
                    }
                });
    }

    public ArchiveStatus status() {
        return status;
    }

    /// The size of the changes that this node has stored.
    public long storedBytes() {
        return storedBytes.get();
    }

    /// Completes when the loop has ended.
    public CompletableFuture<Boolean> ended() {
        return ended;
    }

    /// Creates the directory again, if it does not exist any more.
    public void create() {
        creates = true;
    }

    /// Notes the cluster's present users, if they have changed.
    public synchronized void noteUsers() {
        SavedUsers all = SavedUsers.of(host.state().view().settings());
        if (!all.equals(noted)) {
            addUsers(all);
        }
    }

    private synchronized void addUsers(SavedUsers all) {
        noted = all;
        SavedUsers.Since change = new SavedUsers.Since(host.state().nowMicros(), all);
        while (!users.offerLast(change)) {
            users.pollLast();
        }
    }

    private void run() {
        ArchiveControl.Input input = new ArchiveControl.Input.Woken();
        while (!isClosed) {
            List<ArchiveControl.Effect> effects = control.step(input, facts());
            report(control.status());
            for (ArchiveControl.Effect effect : effects) {
                input = tried(effect);
            }
        }
    }

    private ArchiveControl.Facts facts() {
        MetadataView view = host.state().view();
        return new ArchiveControl.Facts(
                host.scheduler().nanos(),
                host.state().nowMicros(),
                host.rank(),
                ArchiveSettings.isOn(view, plan.id()), // A3
                ArchiveSettings.lineage(view),
                view.settings(),
                host.view().cluster().toString(),
                view.version(),
                ClosedState.in(view) instanceof HandOverState handOver ? handOver : null);
    }

    private void report(ArchiveStatus now) {
        if (!now.problem().isEmpty() && !now.problem().equals(status.problem())) {
            LOG.warn(
                    "The archive of changes in {} is interrupted: {}",
                    plan.target(),
                    PrintableText.line(now.problem()));
        }
        if (now.isWriter() && !status.isWriter()) {
            LOG.info("The archive of changes in {} continues on this node", plan.target());
        }
        status = now;
    }

    private ArchiveControl.Input tried(ArchiveControl.Effect effect) {
        try {
            return execute(effect);
        } catch (ChangesMissed missed) {
            return new ArchiveControl.Input.Missed(String.valueOf(missed.getMessage()));
        } catch (BackupCut.Failed silent) {
            return new ArchiveControl.Input.Unanswered(String.valueOf(silent.getMessage()));
        } catch (IOException | RuntimeException failure) {
            return new ArchiveControl.Input.Failed(host.explain(failure, plan.target()));
        }
    }

    private ArchiveControl.Input execute(ArchiveControl.Effect effect) throws IOException {
        switch (effect) {
            case ArchiveControl.Effect.ReadHead look -> {
                return look(look);
            }
            case ArchiveControl.Effect.ReadRound(long archivedMicros) -> {
                return read(archivedMicros);
            }
            case ArchiveControl.Effect.Store store -> {
                return store(store);
            }
            case ArchiveControl.Effect.ReadHeartbeat _ -> {
                return new ArchiveControl.Input.HeartbeatRead(host.groups().heartbeat(host.self()));
            }
            case ArchiveControl.Effect.ReadSuccessor(ArchiveSegment.Header head) -> {
                return catalog().segments().isContinued(head)
                        ? new ArchiveControl.Input.Superseded()
                        : execute(new ArchiveControl.Effect.ReadHeartbeat());
            }
            case ArchiveControl.Effect.Sleep(long nanos) -> {
                sleep(nanos);
                return Objects.requireNonNullElseGet(
                        inspector.takeResult(), ArchiveControl.Input.Woken::new);
            }
            case ArchiveControl.Effect.SendHeartbeat(ArchiveSegment.Header head) ->
                    sendHeartbeat(head);
            case ArchiveControl.Effect.Survey survey -> inspector.survey(survey, creates);
            case ArchiveControl.Effect.Follow follow -> follow(follow);
            case ArchiveControl.Effect.Unfollow _ -> follower = null;
            case ArchiveControl.Effect.Publish(String setting, String value) ->
                    host.publish(setting, value);
            case ArchiveControl.Effect.BackUp(boolean followsHole) ->
                    host.backUp(plan.target(), followsHole ? timing.refresh() : Duration.ZERO);
            case ArchiveControl.Effect.Advance advance -> advance(advance);
            case ArchiveControl.Effect.Maintain _ -> inspector.maintain();
            case ArchiveControl.Effect.KeepRecording _ ->
                    host.groups().keepRecordings(bounds.recordedBytesMax());
        }
        return new ArchiveControl.Input.Woken();
    }

    private void advance(ArchiveControl.Effect.Advance step) {
        ClosedStates states = host.state().closedStates();
        // an operator may have reopened the cluster, and so ended this archive
        if (ArchiveSettings.isOn(states.confirmedView(), plan.id())) {
            states.replace(step.before(), step.after());
        }
    }

    /// The location with the present keys, so that a changed key file needs no restart.
    private BackupCatalog catalog() throws IOException {
        return host.open(plan.target());
    }

    private ArchiveControl.Input look(ArchiveControl.Effect.ReadHead look) throws IOException {
        SegmentFolder segments = catalog().segments();
        if (look.offers() || creates) {
            segments.offer(plan.id(), creates);
            creates = false;
        } else if (!segments.isOffered(plan.id())) {
            return new ArchiveControl.Input.Elsewhere();
        }
        ArchiveSegment.Header head = segments.head(look.knownMicros());
        if (head != null && head.ending() instanceof ArchiveSegment.Ending.Seal) { // S7
            head = segments.confirmedHead(look.knownMicros());
        }
        ClusterId cluster = host.view().cluster();
        // a cluster that is still open must close, whether or not it can write there
        if (head != null
                && head.ending() instanceof ArchiveSegment.Ending.Seal(String standby)
                && head.isOf(cluster.toString())
                && host.state().closedStates().seen() instanceof HandOverState closed
                && closed.stage() != HandOverState.Stage.REOPENING) {
            segments.acknowledge(standby);
        }
        if (head != null
                && !head.isOf(cluster.toString())
                && !new LocationClaim(catalog(), cluster).isHeld()) { // B5
            throw new BackupFailed(
                    "another cluster archives its changes in %s now: end this archive with --stop --force, and name another location"
                            .formatted(plan.target()));
        }
        if (head == null
                || !head.archive().equals(plan.id())
                || head.writer() == host.self().value()) {
            // the node's settings must not be older than the head
            var _ = host.state().confirmed();
        }
        return new ArchiveControl.Input.Found(head);
    }

    private void follow(ArchiveControl.Effect.Follow follow) {
        long afterMicros = follow.afterMicros();
        follower =
                new ReplicaFollower(
                                host.groups(), host.self(), bounds, follow.lineage(), afterMicros)
                        .continuing(follow.anchors());
        // changes of users while no node wrote count from now on
        users.removeIf(change -> change.micros() <= afterMicros);
        addUsers(SavedUsers.of(host.state().view().settings()));
    }

    private ArchiveControl.Input read(long archivedMicros) {
        ReplicaFollower source = Objects.requireNonNull(follower);
        // before the round, which cannot be repeated
        ClosedStates states = host.state().closedStates();
        HandOverState handOver =
                states.seen() != null && states.confirmed() instanceof HandOverState present
                        ? present
                        : null;
        List<String> formats = host.formats();
        ChangeSource.Round round = source.round(archivedMicros);
        // the report of a change may be late, and a final segment must have it (rule S13)
        noteUsers();
        List<SavedUsers.Since> changed = new ArrayList<>();
        users.drainTo(changed);
        return new ArchiveControl.Input.Read(
                round,
                changed,
                source.hasBacklog(),
                manifest.of(host.state().view(), formats, host.scheduler().nanos()),
                handOver);
    }

    private ArchiveControl.Input store(ArchiveControl.Effect.Store store) throws IOException {
        ArchiveSegment segment =
                store.hasOverflow() ? withOverflow(store.segment()) : store.segment();
        if (!catalog().segments().append(segment)) { // A1
            return new ArchiveControl.Input.Superseded();
        }
        count(segment.changes());
        sendHeartbeat(segment.header());
        return new ArchiveControl.Input.Stored();
    }

    /// Stores the parts. Those of a segment that is never stored go with the retention.
    private ArchiveSegment withOverflow(ArchiveSegment segment) throws IOException {
        ReplicaFollower source = Objects.requireNonNull(follower);
        ArchiveSegment.Header header = segment.header();
        ArchiveSegment named =
                segment.with(new ArchiveSegment.Overflow(host.scheduler().randomId(), List.of()));
        SegmentParts parts =
                catalog()
                        .through(new RequestRetries(host.scheduler(), timing.retryLimit())::around)
                        .segments()
                        .parts();
        List<Integer> checksums = new ArrayList<>();
        try {
            for (List<RowChange> next = source.nextOverflow();
                    !next.isEmpty();
                    next = source.nextOverflow()) {
                if (isClosed) {
                    throw new InterruptedIOException("the archive has ended on this node");
                }
                if (!header.isGap()) {
                    checksums.add(parts.write(named, checksums.size(), next));
                    count(next);
                    host.groups()
                            .sendHeartbeat(
                                    header.afterMicros(),
                                    header.sinceMicros(),
                                    bounds.recordedBytesMax());
                }
            }
        } catch (BackupCut.Failed lost) {
            // the round cannot be repeated, so the writer must begin again at the head
            throw new IOException(lost.getMessage(), lost);
        }
        return segment.with(new ArchiveSegment.Overflow(named.overflow().id(), checksums));
    }

    private void count(List<RowChange> stored) {
        storedBytes.addAndGet(stored.stream().mapToLong(RowChange::bytes).sum());
    }

    private void sendHeartbeat(ArchiveSegment.Header head) {
        if (head.link() != null) {
            host.groups()
                    .sendHeartbeat(
                            head.untilMicros(), head.sinceMicros(), bounds.recordedBytesMax());
        }
    }

    private void sleep(long nanos) {
        long roundNanos = timing.round().toNanos();
        for (long left = nanos; left > 0 && !isClosed; left -= roundNanos) {
            host.scheduler().sleep(Math.min(left, roundNanos));
        }
    }

    /// Ends the loop after its present effect.
    @Override
    public void close() {
        isClosed = true;
    }
}
