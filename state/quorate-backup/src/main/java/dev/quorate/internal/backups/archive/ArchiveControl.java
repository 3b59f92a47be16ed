package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.ArchiveHeartbeat;
import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.export.ChangeSource;
import dev.quorate.internal.backups.export.LogAnchor;
import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides what one node does for the cluster's archive: whether it writes, when it takes over,
/// what a segment says, and when backups and retention are due. Pure: `step(input)` gives effects,
/// the last of which yields the next input. [ArchiveDriver] runs them.
///
/// There is no election. The writer is the node that has created the last segment, and any node
/// that sees no new segment for a while tries to create the next one. The rules:
///
/// - **A1** A segment begins where the head ends, and only one writer can create it.
/// - **A2** Replicas drop only changes that a segment has.
/// - **A3** A segment is written only if the archive was still wanted after its changes were read.
/// - **A4** After lost changes, a gap is written only once no group can write an earlier time.
/// - **A5** A gap is reported until no backup precedes it, and is followed by a backup.
///
/// For a standby, the writer also keeps these rules:
///
/// - **S5** A segment has the manifest whenever that has changed.
/// - **S6** A closed cluster's archive ends with a final segment that has all its writes.
/// - **S7** A seal is never continued, and closes the cluster. A cancelled hand-over reopens the
///   cluster only after an ordinary segment has taken the name that a seal would need.
///
/// The writer stores ever fewer segments while nothing changes, and the other nodes watch its
/// [ArchiveHeartbeat] instead of the location.
final class ArchiveControl {
    /// More gaps are joined, so that they fit into a setting.
    private static final int GAPS_MAX = 16;

    private static final int TAKEOVER_FACTOR_MAX = 150;

    /// After this many takeover times without a segment, a writer lets other nodes try. That is
    /// longer than it waits for a replica.
    private static final int STALL_FACTOR = 5;

    /// How often a node without its target keeps the recordings alive, in times of
    /// [ArchiveTiming#retry].
    private static final int KEEP_FACTOR = 10;

    /// What the node knows when an input arrives.
    ///
    /// @param micros log time
    /// @param rank how many running nodes have a lower id
    /// @param isWanted whether the settings still name this archive
    /// @param lineage see `ArchiveSettings.lineage`
    /// @param cluster its id
    /// @param version of the cluster
    /// @param handOver as far as this node has seen; null for none
    record Facts(
            long nanos,
            long micros,
            int rank,
            boolean isWanted,
            String lineage,
            Map<String, String> settings,
            String cluster,
            int version,
            @Nullable HandOverState handOver) {}

    /// The result of an effect.
    sealed interface Input {
        record Woken() implements Input {}

        /// This node does not have the archive's directory.
        record Elsewhere() implements Input {}

        /// The head, read before the facts were confirmed; null if there is none.
        record Found(ArchiveSegment.@Nullable Header head) implements Input {}

        /// A round of changes.
        ///
        /// @param users their changes since the last round
        /// @param manifest as of the round's end or later
        /// @param handOver confirmed after the head was known; null for none
        record Read(
                ChangeSource.Round round,
                List<SavedUsers.Since> users,
                boolean hasBacklog,
                @Nullable BackupManifest manifest,
                @Nullable HandOverState handOver)
                implements Input {}

        /// Group 0 or another group does not reply.
        record Unanswered(String cause) implements Input {}

        record Missed(String cause) implements Input {}

        record Stored() implements Input {}

        /// Another node has written the segment first.
        record Superseded() implements Input {}

        record HeartbeatRead(ArchiveHeartbeat heartbeat) implements Input {}

        /// The end of a check.
        ///
        /// @param survey null if it has failed
        /// @param problem why it or the retention has failed; empty if neither has
        /// @param inputs those of its effect
        record Surveyed(@Nullable BackupSurvey survey, String problem, List<Object> inputs)
                implements Input {}

        /// The target has failed. A segment may have been stored, or may still be.
        record Failed(String cause) implements Input {}
    }

    /// What the node must do.
    sealed interface Effect {
        record Sleep(long nanos) implements Effect {}

        /// Reads the head.
        ///
        /// @param offers whether to mark the directory as this archive's
        record ReadHead(long knownMicros, boolean offers) implements Effect {}

        /// Reads changes from now on with a new follower.
        ///
        /// @param afterMicros 0 for the present
        record Follow(String lineage, long afterMicros, List<LogAnchor> anchors)
                implements Effect {}

        record Unfollow() implements Effect {}

        record ReadRound(long archivedMicros) implements Effect {}

        /// Stores a segment, and sends a heartbeat.
        ///
        /// @param hasOverflow whether the follower has further changes for it
        record Store(ArchiveSegment segment, boolean hasOverflow) implements Effect {}

        record SendHeartbeat(ArchiveSegment.Header head) implements Effect {}

        /// Reads the heartbeat.
        record ReadHeartbeat() implements Effect {}

        /// Looks for a segment after the head, such as a seal. Without one, it reads the heartbeat.
        record ReadSuccessor(ArchiveSegment.Header head) implements Effect {}

        /// Begins a check in the background, unless one runs. Its result follows a later sleep.
        record Survey(long headMicros, List<Object> inputs) implements Effect {}

        record Publish(String setting, String value) implements Effect {}

        /// Takes a backup.
        ///
        /// @param followsHole whether no backup has all changes up to now, as after a restore
        record BackUp(boolean followsHole) implements Effect {}

        record Maintain() implements Effect {}

        record KeepRecording() implements Effect {}

        /// Changes the state of the hand-over, unless it has changed since.
        record Advance(@Nullable HandOverState before, HandOverState after) implements Effect {}
    }

    private final String id;
    private final long self;
    private final ArchiveTiming timing;

    private ArchiveSegment.@Nullable Header head;
    private @Nullable Writing writing;

    /// Whether this node has written the head, or was asked to begin the archive.
    private boolean isResponsible;

    /// When the head last changed, or this node last began to write.
    private long progressNanos;

    private String problem = "";
    private boolean isRestorable;
    private long keepAtNanos;
    private final ArchiveUpkeep upkeep;
    private long heardMicros;

    /// Whether the head was read since the last new heartbeat.
    private boolean isHeadCurrent = true;

    /// When a node that does not write makes sure again that it could.
    private long lookAtNanos;

    /// When the head was last seen to be final.
    private long finalMicros;

    /// The state of a node that tries to continue the archive.
    private static final class Writing {
        final String lineage;
        final List<SavedUsers.Since> users = new ArrayList<>();

        /// The cause of the gap that the next segment stands for; null if no change is missing.
        @Nullable String gap;

        @Nullable Stored stored;

        /// When the last segment was stored, and the last one with changes; null before the first.
        @Nullable Long storedNanos;

        long changedNanos;

        /// When it last made sure that no seal follows the head.
        long unsealedNanos;

        /// No change up to this time is missing in the archive.
        long completeMicros;

        boolean hasBacklog;

        /// The last one in a segment of this writer.
        @Nullable BackupManifest manifest;

        Writing(String lineage, @Nullable String gap) {
            this.lineage = lineage;
            this.gap = gap;
        }
    }

    /// A segment on its way to the target.
    private record Stored(
            ArchiveSegment.Header header,
            List<GroupId> drained,
            boolean hasChanges,
            @Nullable HandOverState handOver) {}

    /// @param isStarter whether this node was asked to begin the archive
    ArchiveControl(String id, NodeId self, boolean isStarter, ArchiveTiming timing, long nowNanos) {
        this.id = id;
        this.self = self.value();
        this.timing = timing;
        isResponsible = isStarter;
        progressNanos = nowNanos;
        keepAtNanos = nowNanos;
        lookAtNanos = nowNanos;
        upkeep = new ArchiveUpkeep(timing, nowNanos);
    }

    /// The state for reports.
    ArchiveStatus status() {
        long untilMicros = isRestorable && head != null ? head.untilMicros() : 0;
        return new ArchiveStatus(
                isResponsible,
                untilMicros,
                Math.max(untilMicros, writing == null ? finalMicros : writing.completeMicros),
                problem);
    }

    List<Effect> step(Input input, Facts facts) {
        if (!facts.isWanted()) {
            return standBy(timing.round().toNanos());
        }
        if (facts.handOver() != null && facts.handOver().isSealed()) {
            isResponsible = false;
            problem = "";
            return standBy(timing.round().toNanos());
        }
        return switch (input) {
            case Input.Woken _ -> woken(facts);
            case Input.Elsewhere _ -> {
                problem = isResponsible ? problem : "";
                lookAtNanos = facts.nanos() + timing.restNanos(facts.rank());
                yield standBy(patienceNanos(facts));
            }
            case Input.HeartbeatRead(ArchiveHeartbeat heartbeat) -> heard(heartbeat, facts);
            case Input.Found(ArchiveSegment.Header found) -> found(found, facts);
            case Input.Read read -> read(read, facts);
            case Input.Unanswered(String cause) -> {
                problem = cause;
                yield List.of(new Effect.Sleep(timing.round().toNanos()));
            }
            case Input.Missed(String cause) -> {
                problem = cause;
                yield write(new Writing(facts.lineage(), cause), facts);
            }
            case Input.Stored _ -> stored(facts);
            case Input.Superseded _ -> superseded(facts);
            case Input.Surveyed result -> surveyed(result, facts);
            case Input.Failed(String cause) -> failed(cause, facts);
        };
    }

    private List<Effect> superseded(Facts facts) {
        isResponsible = false;
        progressNanos = facts.nanos();
        writing = null;
        // the other writer may be a standby, whose seal must close the cluster soon
        return List.of(new Effect.Unfollow(), look());
    }

    private List<Effect> heard(ArchiveHeartbeat heartbeat, Facts facts) {
        if (writing != null) {
            // a writer that stores nothing would not notice its successor
            return heartbeat.untilMicros() > Objects.requireNonNull(head).untilMicros()
                    ? superseded(facts)
                    : afterRound(writing, facts, new ArrayList<>());
        }
        if (heartbeat.stampMicros() > heardMicros) {
            heardMicros = heartbeat.stampMicros();
            progressNanos = facts.nanos();
            isHeadCurrent = false;
        }
        return facts.nanos() - progressNanos < patienceNanos(facts)
                ? standBy(patienceNanos(facts) / 4)
                : List.of(look());
    }

    private Effect look() {
        return new Effect.ReadHead(head == null ? 0 : head.afterMicros(), isResponsible);
    }

    private List<Effect> standBy(long nanos) {
        writing = null;
        return List.of(new Effect.Unfollow(), new Effect.Sleep(nanos));
    }

    /// Nodes wait for different times, so that few of them read the changes at once.
    private long patienceNanos(Facts facts) {
        return timing.takeover().toNanos()
                * Math.min(1 + facts.rank() * facts.rank(), TAKEOVER_FACTOR_MAX);
    }

    private List<Effect> woken(Facts facts) {
        if (writing != null
                && facts.nanos() - progressNanos < STALL_FACTOR * timing.takeover().toNanos()) {
            return List.of(nextRound());
        }
        if (writing != null) {
            progressNanos = facts.nanos();
            return standBy(timing.round().toNanos());
        }
        boolean listens =
                !isResponsible && facts.nanos() - lookAtNanos < 0 && facts.handOver() == null;
        return List.of(listens ? new Effect.ReadHeartbeat() : look());
    }

    private Effect nextRound() {
        return new Effect.ReadRound(head == null ? 0 : head.untilMicros()); // A2
    }

    private List<Effect> found(ArchiveSegment.@Nullable Header found, Facts facts) {
        if (!Objects.equals(found, head) && isHeadCurrent) {
            progressNanos = facts.nanos();
        }
        isHeadCurrent = true;
        lookAtNanos = facts.nanos() + timing.restNanos(facts.rank());
        head = found;
        List<Effect> resting = found == null ? List.of() : restAt(found, facts);
        if (!resting.isEmpty()) {
            return resting;
        }
        if (found == null || !found.archive().equals(id)) {
            return isResponsible || facts.nanos() - progressNanos >= patienceNanos(facts)
                    ? write(new Writing(facts.lineage(), ""), facts)
                    : standBy(patienceNanos(facts) / 2);
        }
        isResponsible = found.writer() == self;
        if (!isResponsible && facts.nanos() - progressNanos < patienceNanos(facts)) {
            problem = "";
            return standBy(patienceNanos(facts) / 2);
        }
        boolean isSameData = found.lineage().equals(facts.lineage());
        return write(new Writing(facts.lineage(), isSameData ? null : ArchiveHole.REPLACED), facts);
    }

    /// The effects for a head that must not be continued; none for any other.
    private List<Effect> restAt(ArchiveSegment.Header last, Facts facts) {
        HandOverState handOver = facts.handOver();
        List<Effect> effects = new ArrayList<>();
        if (last.ending() instanceof ArchiveSegment.Ending.Seal(String standby)) { // S7
            problem =
                    last.isOf(facts.cluster())
                            ? ""
                            : "a standby has sealed the location: end this archive with --stop"
                                    + " --force, and name another location";
            if (last.isOf(facts.cluster())) {
                effects.add(new Effect.Advance(handOver, HandOverState.fencing(standby)));
            }
        } else if (handOver != null && last.isDamaged()) {
            problem =
                    "its last segment is damaged, and may be the seal of a standby: see `quorate"
                            + " standby status` there";
        } else if (handOver != null
                && handOver.endsArchive()
                && last.ending() instanceof ArchiveSegment.Ending.Final
                && last.untilMicros() >= handOver.closedMicros()) {
            problem = "";
            finalMicros = facts.micros();
            isResponsible = last.writer() == self;
            if (handOver.stage() == HandOverState.Stage.DRAINING) {
                effects.add(
                        new Effect.Advance(handOver, handOver.at(HandOverState.Stage.HANDED_OVER)));
            }
            keepRecording(facts, effects);
        } else {
            return List.of();
        }
        // a planned promotion waits until its seal is seen
        effects.addAll(
                standBy(
                        isResponsible
                                ? timing.round().toNanos() / 4
                                : timing.takeover().toNanos()));
        return List.copyOf(effects);
    }

    private List<Effect> write(Writing next, Facts facts) {
        writing = next;
        progressNanos = facts.nanos();
        upkeep.reset();
        long afterMicros = next.gap == null ? Objects.requireNonNull(head).untilMicros() : 0;
        // a restore in progress changes the lineage again and again
        return List.of(
                new Effect.Follow(
                        next.lineage,
                        afterMicros,
                        next.gap == null ? Objects.requireNonNull(head).anchors() : List.of()),
                next.gap == null ? nextRound() : new Effect.Sleep(timing.round().toNanos()));
    }

    private List<Effect> read(Input.Read read, Facts facts) {
        Writing now = Objects.requireNonNull(writing);
        ChangeSource.Round round = read.round();
        long afterMicros = head == null ? 0 : head.untilMicros();
        now.users.addAll(read.users());
        now.hasBacklog = read.hasBacklog();
        boolean lags =
                facts.micros() - round.untilMicros()
                        > STALL_FACTOR * ArchiveTiming.micros(timing.takeover()) / 2;
        problem =
                lags && !now.hasBacklog
                        ? "a group accepts no writes, or a transaction holds its locks: see"
                                + " `quorate health` and `quorate transactions`"
                        : "";
        if (round.untilMicros() <= afterMicros
                || (now.gap != null && !round.mayPrecedeBackup())) { // A4
            return List.of(new Effect.Sleep(timing.round().toNanos()));
        }
        ChangeSource.Coverage coverage = round.coverage();
        boolean hasChanges =
                coverage.hasOverflow()
                        || !coverage.marks().isEmpty()
                        || !round.changes().isEmpty()
                        || !now.users.isEmpty()
                        || now.gap != null
                        || isDueForStandby(now, read)
                        || !(round.drained().isEmpty()
                                || ArchiveSettings.read(round.drained())
                                        .equals(facts.settings().get(ArchiveSettings.READ)));
        if (!hasChanges && rests(now, facts)) {
            if (round.untilMicros() <= now.completeMicros) {
                return List.of(new Effect.Sleep(timing.round().toNanos()));
            }
            now.completeMicros = round.untilMicros();
            progressNanos = facts.nanos();
            return rest(now, Objects.requireNonNull(head), facts);
        }
        ArchiveSegment.Header header = header(now, read, facts);
        ArchiveSegment segment =
                new ArchiveSegment(
                        header,
                        List.copyOf(now.users),
                        now.gap == null ? round.changes() : List.of(),
                        coverage == null
                                ? List.of()
                                : coverage.marks().stream().distinct().toList(),
                        ArchiveSegment.Overflow.NONE,
                        Objects.equals(read.manifest(), now.manifest) ? null : read.manifest());
        now.users.clear();
        now.manifest = read.manifest();
        now.stored = new Stored(header, round.drained(), hasChanges, read.handOver());
        return List.of(new Effect.Store(segment, coverage != null && coverage.hasOverflow()));
    }

    /// A writer that stores nothing would meet a seal only with its next segment (rule S14).
    private List<Effect> rest(Writing now, ArchiveSegment.Header last, Facts facts) {
        boolean looks = facts.nanos() - now.unsealedNanos >= timing.takeover().toNanos();
        if (looks) {
            now.unsealedNanos = facts.nanos();
        }
        return List.of(
                new Effect.SendHeartbeat(last),
                looks ? new Effect.ReadSuccessor(last) : new Effect.ReadHeartbeat());
    }

    /// Whether a standby or a hand-over waits for a segment, although no row has changed.
    private static boolean isDueForStandby(Writing now, Input.Read read) {
        BackupManifest manifest = read.manifest();
        return read.handOver() != null
                || (manifest != null
                        && (now.manifest == null || !manifest.equalsExceptNumbers(now.manifest)));
    }

    /// Whether a round without changes needs no segment. The pause between such segments doubles.
    private boolean rests(Writing now, Facts facts) {
        return now.storedNanos != null
                && facts.nanos() - now.storedNanos
                        < Math.min(timing.idle().toNanos(), now.storedNanos - now.changedNanos);
    }

    private ArchiveSegment.Header header(Writing now, Input.Read read, Facts facts) {
        ChangeSource.Round round = read.round();
        HandOverState handOver = read.handOver();
        boolean isFinal =
                handOver != null
                        && handOver.endsArchive()
                        && now.gap == null
                        && round.untilMicros() >= handOver.closedMicros(); // S6

        long afterMicros = head == null ? 0 : head.untilMicros();
        ChangeSource.Coverage coverage = round.coverage();
        return new ArchiveSegment.Header(
                afterMicros,
                round.untilMicros(),
                id,
                now.lineage,
                self,
                now.gap == null ? Objects.requireNonNull(head).sinceMicros() : round.untilMicros(),
                gaps(
                        new ArchiveSegment.Gap(
                                afterMicros, round.untilMicros(), Objects.toString(now.gap, ""))),
                new ArchiveSegment.Link(
                        facts.cluster(),
                        head == null ? 0 : head.id(),
                        afterMicros,
                        coverage.anchors()),
                facts.version(),
                isFinal ? ArchiveSegment.Ending.FINAL : ArchiveSegment.Ending.NONE);
    }

    private List<ArchiveSegment.Gap> gaps(ArchiveSegment.Gap range) {
        List<ArchiveSegment.Gap> gaps = new ArrayList<>(head == null ? List.of() : head.gaps());
        BackupSurvey survey = upkeep.survey();
        // a backup that is being written may precede a gap
        if (survey != null
                && !survey.isWritten()
                && survey.latestMicros(Objects.requireNonNull(head)).isPresent()) {
            gaps.removeIf(gap -> !survey.retains(gap));
        }
        if (!range.cause().isEmpty()) {
            gaps.add(range);
        }
        if (gaps.size() > GAPS_MAX) {
            ArchiveSegment.Gap oldest = gaps.removeFirst();
            gaps.set(
                    0,
                    new ArchiveSegment.Gap(
                            oldest.afterMicros(), gaps.getFirst().untilMicros(), oldest.cause()));
        }
        return List.copyOf(gaps);
    }

    private List<Effect> stored(Facts facts) {
        Writing now = Objects.requireNonNull(writing);
        Stored stored = Objects.requireNonNull(now.stored);
        head = stored.header();
        isRestorable &= now.gap == null;
        now.gap = null;
        isResponsible = true;
        progressNanos = facts.nanos();
        if (stored.hasChanges() || now.storedNanos == null) {
            now.changedNanos = facts.nanos();
            upkeep.changed(facts.nanos());
        }
        now.storedNanos = facts.nanos();
        now.unsealedNanos = facts.nanos();
        now.completeMicros = stored.header().untilMicros();
        List<Effect> effects = new ArrayList<>();
        if (!stored.drained().isEmpty()) {
            publish(ArchiveSettings.READ, ArchiveSettings.read(stored.drained()), facts, effects);
        }
        if (stored.header().ending() instanceof ArchiveSegment.Ending.Final) {
            writing = null;
            effects.addAll(List.of(new Effect.Unfollow(), look()));
            return effects;
        }
        HandOverState handOver = stored.handOver();
        if (handOver != null && handOver.stage() == HandOverState.Stage.CANCELLING) { // S7
            effects.add(new Effect.Advance(handOver, handOver.at(HandOverState.Stage.REOPENING)));
        }
        return afterRound(now, facts, effects);
    }

    private List<Effect> afterRound(Writing now, Facts facts, List<Effect> effects) {
        upkeep.advance(Objects.requireNonNull(head), facts, effects);
        effects.add(new Effect.Sleep(now.hasBacklog ? 0 : timing.round().toNanos()));
        return effects;
    }

    static void publish(String setting, String value, Facts facts, List<Effect> effects) {
        if (!value.equals(facts.settings().getOrDefault(setting, ""))) {
            effects.add(new Effect.Publish(setting, value));
        }
    }

    private List<Effect> surveyed(Input.Surveyed result, Facts facts) {
        List<Effect> effects = new ArrayList<>();
        if (writing != null && writing.gap == null && head != null) {
            upkeep.surveyed(result, head, facts, effects);
            BackupSurvey survey = upkeep.survey();
            isRestorable = survey == null ? isRestorable : survey.latestMicros(head).isPresent();
        }
        effects.addAll(woken(facts));
        return effects;
    }

    private List<Effect> failed(String cause, Facts facts) {
        problem = cause;
        lookAtNanos = facts.nanos() + timing.retry().toNanos();
        List<Effect> effects = new ArrayList<>();
        keepRecording(facts, effects);
        effects.addAll(
                standBy(isResponsible ? 2 * timing.round().toNanos() : patienceNanos(facts)));
        return effects;
    }

    private void keepRecording(Facts facts, List<Effect> effects) {
        if (facts.nanos() - keepAtNanos >= 0) {
            keepAtNanos = facts.nanos() + KEEP_FACTOR * timing.retry().toNanos();
            effects.add(new Effect.KeepRecording());
        }
    }
}
