package dev.quorate.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.check.Aspect;
import dev.quorate.check.CheckRecord;
import dev.quorate.check.CheckRecord.Verdict;
import dev.quorate.check.Coverage;
import dev.quorate.check.Mismatch;
import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckMessage.AskCopy;
import dev.quorate.internal.check.CheckMessage.AskResults;
import dev.quorate.internal.check.CheckMessage.AskState;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Question;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.internal.check.CheckMessage.Scanned;
import dev.quorate.internal.check.CheckMessage.Spans;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The decisions of a leader, with a real group 0 and replicas whose findings the test chooses.
class GroupCheckerTest {
    private static final GroupId G1 = new GroupId(1);
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final long SECOND = 1_000_000_000;

    private final Map<NodeId, Long> data = new TreeMap<>(Map.of(N1, 5L, N2, 5L, N3, 5L));
    private final Map<NodeId, ResultSpan> spans = new TreeMap<>();
    private final Map<NodeId, Finding> stuck = new TreeMap<>();
    private final Set<NodeId> down = new TreeSet<>();
    private final List<CheckEntry> log = new ArrayList<>();
    private final List<String> reported = new ArrayList<>();
    private MetadataState zero = MetadataState.EMPTY;
    private @Nullable MetadataView outdated;
    private GroupChecker checker = new GroupChecker(new TestLeader(N1), new CheckSchedule(0, 0));
    private boolean hasData = true;
    private long nanos;
    private long applied = 100;

    @BeforeEach
    void found() {
        List<NodeInfo> nodes = Stream.of(N1, N2, N3).map(GroupCheckerTest::node).toList();
        apply(Founding.batch(new ClusterId(1, 2), nodes, 1, 3, CaCertificate.of(Bytes.utf8("ca"))));
    }

    @Test
    void aMismatchStaysUntilAllReplicasAreComparedAndEqual() {
        data.put(N2, 6L);
        assertThat(check().verdict()).isEqualTo(Verdict.DIFFERENT);
        assertThat(reported)
                .containsExactly("replicas of g1 differ: data of vShard 7 (n1 n3 | n2)");

        lead(N3);
        down.add(N2);
        assertThat(check().verdict()).isEqualTo(Verdict.DIFFERENT);

        down.clear();
        data.put(N2, 5L);
        assertThat(check().verdict()).isEqualTo(Verdict.EQUAL);
    }

    @Test
    void replicasThatWereNotComparedAreNamedWithTheReason() {
        down.add(N2);
        stuck.put(N3, Stage.BEHIND);
        CheckRecord record = check();
        assertThat(record.verdict()).isEqualTo(Verdict.INCOMPLETE);
        assertThat(record.last().compared()).containsExactly(N1);
        assertThat(record.last().skipped())
                .containsExactly(
                        new Coverage.Skipped(N2, "it does not reply"),
                        new Coverage.Skipped(N3, "it is too far behind the leader"));
    }

    @Test
    void aLongScanIsAwaitedAndDoesNotServeALaterRequest() {
        stuck.put(N2, Stage.WORKING);
        assertThat(check()).isEqualTo(CheckRecord.NONE);
        stuck.clear();
        assertThat(check().verdict()).isEqualTo(Verdict.EQUAL);
        assertThat(log).hasSize(2);
        assertThat(current().requested()).isEmpty();
    }

    @Test
    void aLateDigestOfAnotherIndexIsIgnored() {
        stuck.put(N2, Stage.WORKING);
        check();
        checker.received(
                N2, new Response(new AskState(1), new Scanned(digests(Aspect.DATA, 9), true)));
        stuck.clear();
        run(5);
        assertThat(current().record(G1).verdict()).isEqualTo(Verdict.EQUAL);
    }

    @Test
    void resultsAreComparedOnlyOverTheSameEntries() {
        spans.put(N1, new ResultSpan(1, 100, 1, digests(Aspect.RESULTS, 1)));
        spans.put(N2, new ResultSpan(50, 100, 1, digests(Aspect.RESULTS, 2)));
        run(10);
        assertThat(reported).isEmpty();

        resultsDiffer();
        assertThat(reported)
                .containsExactly("replicas of g1 differ: results of vShard 7 (n1 | n2)");
        assertThat(log).isEmpty();
    }

    @Test
    void resultsInAnotherFormatAreDecidedByTheStates() {
        formatsDiffer();
        assertThat(reported).isEmpty();
        assertThat(log).hasSize(1);

        data.put(N2, 6L);
        formatsDiffer();
        assertThat(reported)
                .containsExactly("replicas of g1 differ: data of vShard 7 (n1 n3 | n2)");
    }

    private void formatsDiffer() {
        applied++;
        for (NodeId node : List.of(N1, N2)) {
            spans.put(
                    node,
                    new ResultSpan(
                            applied,
                            applied,
                            nanos / 1_000 + 1,
                            digests(Aspect.RESULTS, node.value()),
                            node.value()));
        }
        run(30);
    }

    @Test
    void aStateInAnotherFormatIsSkipped() {
        stuck.put(N1, new Scanned(digests(Aspect.DATA, 9), true, 1));
        assertThat(check().verdict()).isEqualTo(Verdict.INCOMPLETE);

        data.put(N2, 6L);
        assertThat(check().verdict()).isEqualTo(Verdict.DIFFERENT);
    }

    @Test
    void aCleanCheckEndsOnlyMismatchesOfEarlierResults() {
        stuck.put(N3, Stage.WORKING);
        check();
        resultsDiffer();
        stuck.clear();
        run(5);
        assertThat(current().record(G1).verdict()).isEqualTo(Verdict.DIFFERENT);

        check();
        lead(N2); // which reads the old spans again
        run(10);
        assertThat(current().record(G1).verdict()).isEqualTo(Verdict.EQUAL);
    }

    @Test
    void withoutAScanOnlyARepairEndsAMismatch() {
        hasData = false;
        resultsDiffer();
        assertThat(check().verdict()).isEqualTo(Verdict.DIFFERENT);
        repair(N1);
        assertThat(current().record(G1).verdict()).isEqualTo(Verdict.INCOMPLETE);
    }

    @Test
    void statesAreComparedOncePerIntervalAlsoAcrossLeaders() {
        CheckSchedule schedule = new CheckSchedule(60 * SECOND, 0);
        for (int i = 0; i < 5; i++) {
            checker = new GroupChecker(new TestLeader(N1), schedule);
            run(28);
        }
        assertThat(log).hasSize(2);
    }

    @Test
    void theSourceOfARepairLeadsWhenItReplacesTheOthers() {
        data.put(N2, 6L);
        check();
        assertThat(repair(N2).phase()).isEqualTo(Repair.Phase.DONE);
        assertThat(data.values()).containsOnly(6L);
        assertThat(current().record(G1).verdict()).isEqualTo(Verdict.EQUAL);
    }

    @Test
    void nothingIsReplacedWhileAReplicaIsDown() {
        down.add(N3);
        assertThat(repair(N1).failure())
                .isEqualTo("n3 has not saved a copy of its state: it does not reply");
        assertThat(repair(N3).failure()).startsWith("n3 did not become the leader");
        assertThat(log).isEmpty();
    }

    @Test
    void aRepairInAReplayedViewIsNotRepeated() {
        apply(current().storing(G1, current().newRepair(G1, N1)));
        MetadataView requested = zero.view();
        run(30);
        log.clear();
        outdated = requested;
        lead(N1);
        run(30);
        assertThat(log).isEmpty();
    }

    @Test
    void onlyTheSourceOfThisOrALaterRepairKeepsItsState() {
        Repair other = current().newRepair(G1, N2);
        Member source = current().newRepair(G1, N1).source();
        ReplicaId second = other.source().replica();
        CheckEntry.Replace earlier = new CheckEntry.Replace(other.id() - 1, source);
        assertThat(earlier.spares(source.replica(), null)).isTrue();
        assertThat(earlier.spares(second, null)).isFalse();
        assertThat(earlier.spares(second, other)).isTrue();
        assertThat(earlier.spares(second, other.failed("down"))).isFalse();
        assertThat(new CheckEntry.Replace(other.id() + 1, source).spares(second, other)).isFalse();
    }

    @Test
    void theLargestRecordFitsTheRegistry() {
        Random random = new Random(1);
        SortedMap<NodeId, Digests> replicas = new TreeMap<>();
        for (int node = 1; node <= GroupInfo.MEMBERS_MAX; node++) {
            Digests.Sum sum = new Digests.Sum();
            for (Aspect aspect : Aspect.values()) {
                VShardId.all().forEach(one -> sum.add(aspect, one.value(), random.nextInt(9)));
            }
            replicas.put(new NodeId(node), sum.digests());
        }
        CheckRecord record = CheckRecord.NONE.withResults(1, Mismatch.between(replicas));
        apply(current().recording(G1, record));
        assertThat(current().record(G1)).isEqualTo(record);
    }

    private void resultsDiffer() {
        applied++;
        for (NodeId node : List.of(N1, N2)) {
            spans.put(
                    node,
                    new ResultSpan(
                            applied,
                            applied,
                            nanos / 1_000 + 1,
                            digests(Aspect.RESULTS, node.value())));
        }
        run(10);
    }

    private CheckRecord check() {
        apply(CheckTable.requesting(G1));
        run(30);
        return current().record(G1);
    }

    private Repair repair(NodeId source) {
        apply(current().storing(G1, current().newRepair(G1, source)));
        run(30);
        return Objects.requireNonNull(current().repair(G1));
    }

    private void lead(NodeId node) {
        checker = new GroupChecker(new TestLeader(node), new CheckSchedule(0, 0));
    }

    private void run(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            nanos += SECOND / 10;
            checker.advance(true);
        }
    }

    private CheckTable current() {
        return new CheckTable(zero.view());
    }

    private Outcome apply(MetadataEntry entry) {
        MetadataState.Step step = zero.apply(zero.index() + 1, nanos / 1_000, entry);
        zero = step.state();
        return step.outcome() instanceof MetadataOutcome.Rejected rejected
                ? rejected.outcome()
                : appliedAt(zero.index());
    }

    private Outcome appliedAt(long index) {
        return new Outcome.Applied(
                G1, new LogPosition(1, index), nanos / 1_000, Outcome.Served.WRITTEN, Bytes.EMPTY);
    }

    private static Digests digests(Aspect aspect, long hash) {
        Digests.Sum sum = new Digests.Sum();
        sum.add(aspect, 3, 1);
        sum.add(aspect, 7, hash);
        return sum.digests();
    }

    private static NodeInfo node(NodeId id) {
        return new NodeInfo(
                id,
                NodeState.ACTIVE,
                Bytes.utf8(id.toString().repeat(16)),
                id + ":1",
                "",
                new TreeMap<>(),
                new TreeMap<>(),
                new VersionRange(1, CheckEntry.VERSION),
                0,
                UnknownFields.NONE);
    }

    private final class TestLeader implements LedGroup {
        private final NodeId node;

        TestLeader(NodeId node) {
            this.node = node;
        }

        @Override
        public GroupId id() {
            return G1;
        }

        @Override
        public Member self() {
            return current().newRepair(G1, node).source();
        }

        @Override
        public Moment now() {
            return new Moment(nanos, nanos / 1_000);
        }

        @Override
        public Configuration configuration() {
            return Configuration.of(
                    Objects.requireNonNull(zero.view().routing().group(G1)).voters());
        }

        @Override
        public long appliedIndex() {
            return applied;
        }

        @Override
        public CheckTable table() {
            return outdated == null ? current() : new CheckTable(outdated);
        }

        @Override
        public void ask(NodeId asked, Question question) {
            Finding finding =
                    switch (question) {
                        case AskResults _ ->
                                new Spans(applied, Stream.ofNullable(spans.get(asked)).toList());
                        case AskState _ ->
                                stuck.getOrDefault(
                                        asked,
                                        new Scanned(
                                                digests(Aspect.DATA, data.getOrDefault(asked, 0L)),
                                                hasData));
                        case AskCopy _ -> Stage.COPIED;
                    };
            if (!down.contains(asked)) {
                checker.received(
                        asked,
                        (Response)
                                CheckCodec.message(
                                        CheckCodec.encode(new Response(question, finding))));
            }
        }

        @Override
        public void append(CheckEntry entry, Consumer<Outcome> then) {
            log.add(entry);
            if (CheckEntry.decode(entry.encode())
                    instanceof CheckEntry.Replace(long _, Member source)) {
                assertThat(source).isEqualTo(self());
                data.replaceAll((_, _) -> data.getOrDefault(node, 0L));
            }
            then.accept(appliedAt(++applied));
        }

        @Override
        public void commit(MetadataEntry entry, Consumer<Outcome> then) {
            then.accept(apply(entry));
        }

        @Override
        public void transferTo(Member successor) {
            if (!down.contains(successor.node())) {
                lead(successor.node());
            }
        }

        @Override
        public void report(List<Mismatch> found) {
            reported.add(Mismatch.message(G1, found));
        }
    }
}
