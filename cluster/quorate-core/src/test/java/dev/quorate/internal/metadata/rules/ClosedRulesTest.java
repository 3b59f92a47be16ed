package dev.quorate.internal.metadata.rules;

import static dev.quorate.internal.metadata.Samples.applied;
import static dev.quorate.internal.metadata.Samples.codeAt;
import static dev.quorate.internal.metadata.Samples.g;
import static dev.quorate.internal.metadata.Samples.v;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.BackupPlans;
import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome.Code;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.VShardMove;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Rules S1, S9 and S10, and the lag of a standby.
class ClosedRulesTest {
    private static final long MINUTE = 60_000_000;
    private static final MetadataEntry MOVE = new VShardMove.Prepare(v(0), g(1), g(2), 1);
    private static final MetadataEntry USER =
            new MetadataEntry.SetClusterSetting(ClusterSettings.ADMIN_USER + "amy", "x");
    private static final List<MetadataEntry> REFUSED =
            List.of(
                    MOVE,
                    new GroupMerge.Begin(g(1), g(2)),
                    new RestoreStep(new RestoreState("b", 0, RestoreState.Stage.CLOSING)),
                    new MetadataEntry.SetClusterSetting("color", "red"),
                    USER,
                    new MetadataEntry.SetClusterSetting(Credentials.DEFAULT_USER, "on nopass"),
                    new MetadataEntry.SetClusterSetting(ClusterSettings.REDIS_PASSWORD, ""),
                    new MetadataEntry.SurrogateAlloc(0, 5),
                    new ClientChange.Hold("", "job", "me", 0, 1_000_000, 0),
                    put(new RegistryKey(ClientClaim.LOCK, "job", "1"), Bytes.EMPTY),
                    put(new RegistryKey(QueuedClaim.ELECTION, "job", "1"), Bytes.EMPTY),
                    put(new RegistryKey(IssuedNumbers.SEQUENCE, "orders", ""), Bytes.utf8("1")));

    private final MetadataState open = RestoreRulesTest.cluster(ClusterVersion.LATEST);
    private final MetadataState closing =
            applied(
                    open,
                    new RestoreStep(
                            new RestoreState(StandbyState.RESTORE, 0, RestoreState.Stage.CLOSING)));
    private final StandbyState standby =
            new StandbyState(
                    closing.index(),
                    StandbyState.Stage.FOLLOWING,
                    new StandbyState.Source(
                            new BackupPlans.Target("/archive", "/keys"), "source", 3),
                    new StandbyState.Base("backup", 5, 1_024),
                    StandbyState.Progress.after(MINUTE),
                    new StandbyState.Loader(new NodeId(1), 4, 6, "a cause", /* isStopped= */ true));
    private final MetadataState following =
            applied(applied(closing, new RestoreStep(standby.restore())), put(standby));

    private static MetadataEntry put(RegistryKey key, Bytes content) {
        return new RegistryChange.Put(key, content, /* owner= */ null, RegistryChange.ANY);
    }

    private static MetadataEntry put(ClosedState state) {
        return put(ClosedState.KEY, state.encode());
    }

    private RestoreStep to(RestoreState.Stage stage) {
        return new RestoreStep(standby.restore().at(stage));
    }

    @Test
    void aClosedClusterRefusesWhatTheOtherOneWouldMissOrRepeat() {
        MetadataState source = applied(open, put(HandOverState.BEGUN));
        for (MetadataEntry entry : REFUSED) {
            assertThat(codeAt(open, 1, entry)).as("%s", entry).isNull();
            assertThat(codeAt(source, 1, entry)).as("%s", entry).isEqualTo(Code.CONFLICT);
            assertThat(codeAt(following, 1, entry)).as("%s", entry).isEqualTo(Code.CONFLICT);
        }
        assertThat(ClosedState.in(following.view())).isEqualTo(standby);
        assertThat(ClosedState.in(source.view()))
                .isEqualTo(new HandOverState(HandOverState.Stage.CLOSING, source.index(), 0, ""));
    }

    /// Rule S13.
    @Test
    void usersChangeOnlyWithTheStateOfAStandby() {
        assertThat(codeAt(following, 1, new MetadataEntry.Batch(List.of(put(standby), USER))))
                .isNull();
        assertThat(codeAt(applied(open, put(HandOverState.fencing("other"))), 1, USER))
                .isEqualTo(Code.CONFLICT);
    }

    @Test
    void aClassOfTasksIsPausedOnlyWhereTheStandbyGetsThePause() {
        MetadataEntry pause = TaskPause.ofClass("Charge");

        assertThat(codeAt(applied(open, put(HandOverState.BEGUN)), 1, pause))
                .isEqualTo(Code.CONFLICT);
        assertThat(codeAt(following, 1, pause)).isNull();
    }

    @Test
    void theEntriesOfVersion7KeepTheirResults() {
        MetadataState held =
                applied(
                        RestoreRulesTest.cluster(ClusterVersion.V7),
                        new ClientChange.Hold("", "job", "me", 0, MINUTE, 0));
        MetadataEntry extension = new ClientChange.Hold("", "job", "me", 1, MINUTE, 0);
        MetadataState source = applied(held, put(HandOverState.BEGUN));

        assertThat(codeAt(source, 1, USER)).isNull();
        assertThat(codeAt(source, 1, extension)).isNull();
        assertThat(codeAt(applied(open, put(HandOverState.BEGUN)), 1, extension))
                .isEqualTo(Code.CONFLICT);
    }

    @Test
    void aStandbyEndsWithItsRestoreAndOnlyInTheOpenDirection() {
        MetadataState opening = applied(following, put(standby.at(StandbyState.Stage.OPENING)));
        assertThat(codeAt(following, 1, to(RestoreState.Stage.DONE))).isEqualTo(Code.CONFLICT);
        assertThat(codeAt(opening, 1, to(RestoreState.Stage.CANCELLING))).isEqualTo(Code.CONFLICT);
        assertThat(ClosedState.in(applied(opening, to(RestoreState.Stage.DONE)).view())).isNull();
        MetadataState cancelling = applied(following, to(RestoreState.Stage.CANCELLING));
        assertThat(ClosedState.in(cancelling.view())).isNull();
        assertThat(codeAt(cancelling, 1, put(standby))).isEqualTo(Code.CONFLICT);
    }

    @Test
    void aHandOverWaitsForMovesAndASealDoesNot() {
        MetadataState moving = applied(open, MOVE);
        assertThat(codeAt(moving, 1, put(HandOverState.BEGUN))).isEqualTo(Code.CONFLICT);
        assertThat(codeAt(moving, 1, put(HandOverState.fencing("other")))).isNull();
        assertThat(codeAt(following, 1, put(HandOverState.fencing("other"))))
                .isEqualTo(Code.CONFLICT);
        assertThat(codeAt(open, 1, put(ClosedState.KEY, Bytes.utf8("text"))))
                .isEqualTo(Code.INVALID);
    }

    private long lag(StandbyState.Tail tail, long caughtUpMicros, long nowMicros) {
        return standby.with(standby.progress().loaded(MINUTE, 0, tail).caughtUp(caughtUpMicros))
                .lagMicros(nowMicros);
    }

    @Test
    void onlyASourceThatIsSeenToRestCausesNoLag() {
        assertThat(lag(StandbyState.Tail.IDLE, 11 * MINUTE, 11 * MINUTE + 1)).isZero();
        assertThat(lag(StandbyState.Tail.FINAL, 99 * MINUTE, 99 * MINUTE + 1)).isZero();
        assertThat(lag(StandbyState.Tail.CHANGES, 3 * MINUTE, 3 * MINUTE))
                .as("the source has ended under load")
                .isEqualTo(2 * MINUTE);
        assertThat(lag(StandbyState.Tail.IDLE, 9 * MINUTE, 11 * MINUTE))
                .as("the loader has ended")
                .isEqualTo(2 * MINUTE);
        assertThat(lag(StandbyState.Tail.IDLE, 17 * MINUTE, 17 * MINUTE))
                .as("the source is silent")
                .isEqualTo(16 * MINUTE);
    }
}
