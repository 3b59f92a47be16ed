package dev.quorate.internal.backups.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.ArchiveControl.Effect;
import dev.quorate.internal.backups.archive.ArchiveControl.Input;
import dev.quorate.internal.backups.export.ChangeSource;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The rules of the archive whose situations are rare in the simulator.
///
/// Rule A2: otherwise a power failure or a change of the writer would leave a gap. Rule A4:
/// otherwise the next backup would lack a change.
class ArchiveControlTest {
    private static final ChangeSource.Coverage NO_MARKS =
            new ChangeSource.Coverage(List.of(), List.of(), false);
    private static final long HEAD_MICROS = 100;

    private final ArchiveControl control =
            new ArchiveControl("id", new NodeId(1), false, ArchiveTiming.DEFAULT, 0);
    private boolean isWanted = true;
    private long nanos;

    private List<Effect> step(Input input) {
        return control.step(
                input,
                new ArchiveControl.Facts(
                        nanos, 0, 0, isWanted, "", Map.of(), "cluster", ClusterVersion.V5, null));
    }

    private static Input found(long writer) {
        return new Input.Found(
                new ArchiveSegment.Header(90, HEAD_MICROS, "id", "", writer, 1, List.of()));
    }

    private static Input round(long untilMicros, boolean isClosed) {
        return new Input.Read(
                new ChangeSource.Round(
                        List.of(), untilMicros, false, isClosed, List.of(), NO_MARKS),
                List.of(),
                false,
                null,
                null);
    }

    @Test
    void anotherNodeTakesOverOnlyAfterTheHeadHasStoodStill() {
        assertThat(step(found(2))).noneMatch(Effect.Follow.class::isInstance);
        nanos += ArchiveTiming.DEFAULT.takeover().toNanos();

        assertThat(step(found(2)))
                .containsExactly(
                        new Effect.Follow("", HEAD_MICROS, List.of()),
                        new Effect.ReadRound(HEAD_MICROS));
    }

    @Test
    void aWriterThatMissesChangesLetsReplicasKeepThemUntilItsGapIsStored() {
        step(found(1));
        step(new Input.Missed("lost"));

        assertThat(step(round(500, false)))
                .as("a group can still write an earlier time")
                .noneMatch(Effect.Store.class::isInstance);
        assertThat(step(new Input.Woken())).containsExactly(new Effect.ReadRound(HEAD_MICROS));
        ArchiveSegment.Header gap =
                ((Effect.Store) step(round(600, true)).getLast()).segment().header();
        assertThat(gap.gaps()).containsExactly(new ArchiveSegment.Gap(HEAD_MICROS, 600, "lost"));
        assertThat(gap.isGap()).isTrue();
    }

    @Test
    void aGapIsReportedAndFollowedByABackup() {
        step(found(1));
        step(new Input.Missed("lost"));
        step(round(600, true));
        Effect.Survey check = (Effect.Survey) step(new Input.Stored()).getFirst();
        BackupSurvey.Base before = new BackupSurvey.Base(50, 60, 100, BackupSurvey.End.GAP, "lost");
        assertThat(
                        step(
                                new Input.Surveyed(
                                        new BackupSurvey(
                                                List.of(before), false, List.of(), false, 1),
                                        "",
                                        check.inputs())))
                .contains(
                        new Effect.Publish(ArchiveSettings.HOLES, "100 open lost"),
                        new Effect.BackUp(/* followsHole= */ true));
        assertThat(control.status().untilMicros()).isZero();
    }

    /// Rule A3: otherwise a former archive would drop changes that the next one needs.
    @Test
    void aRoundThatEndsAfterTheStopIsNotStored() {
        step(found(1));
        isWanted = false;

        assertThat(step(round(200, true))).noneMatch(Effect.Store.class::isInstance);
    }

    @Test
    void aNodeWithoutItsTargetKeepsTheRecordingsAlive() {
        assertThat(step(new Input.Failed("down"))).contains(new Effect.KeepRecording());
        assertThat(step(new Input.Failed("down"))).doesNotContain(new Effect.KeepRecording());
    }

    @Test
    void aGapStaysInTheSegmentsWhileABackupPrecedesIt() {
        step(found(1));
        step(new Input.Missed("lost"));
        step(round(600, true));
        Effect.Survey check = (Effect.Survey) step(new Input.Stored()).getFirst();
        List<BackupSurvey.Base> bases =
                List.of(
                        new BackupSurvey.Base(50, 60, 100, BackupSurvey.End.GAP, "lost"),
                        new BackupSurvey.Base(600, 600, 600, BackupSurvey.End.HEAD, ""));
        step(
                new Input.Surveyed(
                        new BackupSurvey(bases, false, List.of(), false, 1), "", check.inputs()));
        nanos += Duration.ofSeconds(30).toNanos();

        ChangeSource.Round next =
                new ChangeSource.Round(
                        List.of(new RowChange(650, Bytes.utf8("row"), null)),
                        700,
                        false,
                        true,
                        List.of(),
                        NO_MARKS);
        Effect.Store store =
                (Effect.Store) step(new Input.Read(next, List.of(), false, null, null)).getLast();

        assertThat(store.segment().header().gaps())
                .containsExactly(new ArchiveSegment.Gap(HEAD_MICROS, 600, "lost"));
    }
}
