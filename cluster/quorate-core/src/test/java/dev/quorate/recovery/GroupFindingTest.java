package dev.quorate.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.raft.Restored.Configured;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.internal.recovery.SurvivingReplica;
import dev.quorate.recovery.GroupFinding.State;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// What the survivors of a group prove, and the entries with which it continues.
class GroupFindingTest {
    private static final GroupId GROUP = new GroupId(1);

    @Test
    void theMajorityOfThreeNeedsNoRecovery() {
        GroupFinding found = find(replica(1, 5, 10), replica(2, 5, 12));

        assertThat(found.state()).isEqualTo(State.AVAILABLE);
        assertThat(found.best()).isEqualTo(replica(2, 5, 12));
    }

    @Test
    void oneOfThreeMayLackWhatTheOthersCommitted() {
        GroupFinding found = find(replica(1, 5, 10));

        assertThat(found.state()).isEqualTo(State.INCOMPLETE);
        assertThat(found.certainIndex()).isEqualTo(3);
    }

    @Test
    void oneOfTwoHasEverything() {
        assertThat(find(replica(1, 5, 10, configured(0, 1, 2))).state()).isEqualTo(State.WHOLE);
    }

    @Test
    void aNewerTermIsBetterThanALongerLog() {
        SurvivingReplica longer = replica(1, 5, 10, configured(0, 1, 2, 3, 4, 5));
        SurvivingReplica newer = replica(2, 6, 9, configured(0, 1, 2, 3, 4, 5));

        assertThat(find(longer, newer).best()).isEqualTo(newer);
    }

    @Test
    void replicasThatWereReplacedProveNothing() {
        // 1, 2 and 3 were replaced by 4, 5 and 6; only 1 has the beginning of that in its log
        Configuration joint =
                configured(0, 1, 2, 3).configuration().towards(members(4, 5, 6), List.of());
        SurvivingReplica first =
                replica(1, 5, 10, configured(0, 1, 2, 3), new Configured(10, joint));

        // 2 and 3 could elect one of them if 1 had not confirmed more
        assertThat(find(first, replica(2, 5, 9)).state()).isEqualTo(State.INCOMPLETE);
        assertThat(find(first, replica(2, 5, 9), replica(3, 5, 9)).state())
                .isEqualTo(State.AVAILABLE);
    }

    @Test
    void anUncommittedConfigurationDoesNotHideTheOneBeforeIt() {
        // the last configuration needs 1 and 2, the one before it also counted 3, 4 and 5
        SurvivingReplica one =
                replica(1, 5, 10, configured(0, 1, 2, 3, 4, 5), configured(10, 1, 6));

        assertThat(find(one).state()).isEqualTo(State.INCOMPLETE);
    }

    @Test
    void withoutSurvivorsEverythingIsLost() {
        assertThat(find().state()).isEqualTo(State.LOST);
    }

    @Test
    void theEntriesAreTheSameHoweverOftenTheyAreInterrupted() {
        Member self = member(1);
        GroupStep step =
                new GroupStep(
                        GROUP,
                        self,
                        /* isNew= */ false,
                        new LogPosition(1005, 14),
                        Configuration.of(List.of(self)),
                        Bytes.utf8("removal"));
        List<Entry> whole = step.after(new LogPosition(5, 10), 100, 100);
        assertThat(whole).hasSize(5);
        assertThat(whole.get(3).kind()).isEqualTo(Entry.Kind.CONFIGURATION);
        assertThat(whole.getLast().position()).isEqualTo(step.end());

        for (int written = 1; written <= whole.size(); written++) {
            List<Entry> all = new ArrayList<>(whole.subList(0, written));
            Entry last = all.getLast();
            all.addAll(step.after(last.position(), last.stampMicros(), 100));
            assertThat(all).isEqualTo(whole);
        }
        assertThat(step.after(new LogPosition(1006, 20), 200, 100)).isEmpty();
    }

    private static GroupFinding find(SurvivingReplica... survivors) {
        return GroupFinding.of(GROUP, List.of(survivors));
    }

    private static SurvivingReplica replica(long id, long term, long last, Configured... all) {
        List<Configured> configurations =
                all.length == 0 ? List.of(configured(0, 1, 2, 3)) : Arrays.asList(all);
        Restored log =
                new Restored(
                        new HardState(term, null, 0),
                        LogPosition.ZERO,
                        List.of(new TermStart(term, 1)),
                        last,
                        last,
                        configurations,
                        null);
        ReplicaRecord record = new ReplicaRecord(GROUP, new ReplicaId(id), members(1, 2, 3));
        return new SurvivingReplica(new NodeId(id), new StoredReplica(record, log), 3);
    }

    private static Configured configured(long index, long... voters) {
        return new Configured(index, Configuration.of(members(voters)));
    }

    private static List<Member> members(long... ids) {
        return LongStream.of(ids).mapToObj(GroupFindingTest::member).toList();
    }

    private static Member member(long id) {
        return new Member(new NodeId(id), new ReplicaId(id));
    }
}
