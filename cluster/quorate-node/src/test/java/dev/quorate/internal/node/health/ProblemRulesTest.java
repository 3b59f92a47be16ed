package dev.quorate.internal.node.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.core.ReplicaProgress;
import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupPlans;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.SequenceEntries;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.internal.node.health.Problem.Severity;
import dev.quorate.internal.placement.ReplicationFactor;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The problems of a cluster with three nodes and two groups of data.
class ProblemRulesTest {
    private static final Instant NOW = Instant.parse("2026-01-05T12:00:00Z");

    private final List<Reporter> nodes =
            new ArrayList<>(List.of(new Reporter(1), new Reporter(2), new Reporter(3)));
    private final Reporter first = nodes.getFirst();
    private final Reporter second = nodes.get(1);
    private MetadataView view = MetadataView.EMPTY;

    private static final class Reporter {
        final long id;
        final List<Symptoms.Lasting> symptoms = new ArrayList<>();
        List<HealthReport.Replica> replicas = List.of();
        List<HealthReport.Refusal> refusals = List.of();
        List<HealthReport.RelayedPeer> relays = List.of();
        List<HostFacts.Expiry> certificates = List.of();
        List<HostFacts.Guard> security = List.of();
        HostFacts.Jobs jobs = HostFacts.Jobs.NONE;
        long stalledMillis;
        long uptimeSeconds = 1;

        Reporter(long id) {
            this.id = id;
        }

        void sees(Symptoms.Kind kind, long subject, long seconds) {
            symptoms.add(
                    new Symptoms.Lasting(new Symptoms.Symptom(kind, subject, 0), seconds * 1_000));
        }

        HealthReport report() {
            return new HealthReport(
                    id,
                    "ready",
                    uptimeSeconds,
                    List.of(),
                    replicas,
                    symptoms,
                    refusals,
                    List.of(),
                    new HostFacts(
                            "1.0",
                            -1,
                            stalledMillis,
                            certificates,
                            security,
                            jobs,
                            /* resources= */ null),
                    /* failures= */ List.of(),
                    relays,
                    /* conflicts= */ List.of(),
                    /* handlers= */ null);
        }
    }

    ProblemRulesTest() {
        apply(
                Founding.batch(
                        ClusterId.parse("1".repeat(32)),
                        nodes.stream()
                                .map(one ->
                                        NodeInfo.joining(new NodeId(one.id), "h:" + one.id, "")
                                                .withPin(
                                                        Bytes.utf8(
                                                                Long.toString(one.id)
                                                                        .repeat(
                                                                                NodeInfo
                                                                                        .PIN_LENGTH)))
                                                .withWire(
                                                        new VersionRange(1, ClusterVersion.LATEST)))
                                .toList(),
                        2,
                        3));
    }

    private void apply(MetadataEntry entry) {
        MetadataState.Step step = new MetadataState(view).apply(view.index() + 1, 1, entry);
        assertThat(step.outcome()).isInstanceOf(MetadataOutcome.Applied.class);
        view = step.state().view();
    }

    private void set(String name, String value) {
        apply(new MetadataEntry.SetClusterSetting(name, value));
    }

    private List<Problem> problems() {
        return ProblemRules.of(view, nodes.stream().map(Reporter::report).toList(), NOW);
    }

    private Problem only(Kind kind) {
        assertThat(problems()).extracting(Problem::kind).containsExactly(kind);
        return problems().getFirst();
    }

    @Test
    void aNodeThatLearnsNothingFromGroupZeroServesNoVShard() {
        view = MetadataView.EMPTY;
        assertThat(problems()).isEmpty();

        first.uptimeSeconds = 3;

        assertThat(only(Kind.VSHARDS_UNSERVED).vshards().size()).isEqualTo(1_024);
    }

    @Test
    void aBusyLaneIsReportedAfterMinutes() {
        first.sees(Symptoms.Kind.LANE_BUSY, 1, 179);
        assertThat(problems()).isEmpty();
        second.sees(Symptoms.Kind.LANE_BUSY, 1, 240);
        assertThat(only(Kind.GROUP_SATURATED).sentence()).contains("g1", "80 %", "4 minutes");
        assertThat(only(Kind.GROUP_SATURATED).remedy()).contains("`quorate rebalance spread`");
    }

    @Test
    void aLowReplicationFactorIsReportedUntilItIsRaisedOrConfirmed() {
        set(ClusterSettings.REPLICATION_FACTOR, "1");
        assertThat(only(Kind.REPLICAS_MISSING).remedy())
                .contains("`quorate groups replicas 3`", "`quorate groups replicas 1`");

        apply(ReplicationFactor.change(view, 1));
        assertThat(problems()).isEmpty();

        apply(ReplicationFactor.change(view, 3));
        assertThat(problems()).isEmpty();
        assertThatThrownBy(() -> ReplicationFactor.change(view, 2))
                .hasMessageContaining("cannot be lowered below 3");
        assertThatThrownBy(() -> ReplicationFactor.change(view, 4))
                .hasMessageContaining("only 3 can take replicas");
    }

    @Test
    void aGroupThatOthersLackIsRemovedOnlyIfTheirMetadataIsLater() {
        // the others may not have created their replicas yet
        hostOnlyGroupZero(view.index());
        assertThat(stopOfFirst().cause()).contains("g1, g2 will have no majority");

        hostOnlyGroupZero(view.index() + 1);
        assertThat(stopOfFirst()).isEqualTo(StopVerdict.SAFE);
    }

    @Test
    void nobodyIsToldToStartNodesThatRun() {
        HealthReport.Replica stopped =
                new HealthReport.Replica(
                        1,
                        false,
                        List.of(1L, 2L, 3L),
                        5,
                        4,
                        "an unknown command",
                        List.of(),
                        ReplicaProgress.CURRENT);
        nodes.forEach(node -> node.replicas = List.of(stopped));
        first.sees(Symptoms.Kind.STOPPED, 1, 60);

        assertThat(problems())
                .filteredOn(one -> one.kind() == Kind.QUORUM_LOST)
                .singleElement()
                .satisfies(one -> assertThat(one.remedy()).startsWith("These nodes run"));
    }

    private void hostOnlyGroupZero(long index) {
        HealthReport.Replica replica =
                new HealthReport.Replica(
                        0,
                        false,
                        List.of(1L, 2L, 3L),
                        index,
                        index,
                        "",
                        List.of(),
                        ReplicaProgress.CURRENT);
        nodes.forEach(node -> node.replicas = List.of(replica));
    }

    private StopVerdict stopOfFirst() {
        return Probes.safeToStop(
                new NodeId(first.id), view, nodes.stream().map(Reporter::report).toList());
    }

    @Test
    void aRelayedLinkIsNamedWithItsRelayAlsoByOtherNodes() {
        second.relays = List.of(new HealthReport.RelayedPeer(3, 1, 3_000));
        assertThat(problems()).isEmpty();

        second.relays = List.of(new HealthReport.RelayedPeer(3, 1, 5_000));

        assertThat(only(Kind.LINK_DOWN).sentence())
                .isEqualTo("The link from n2 to n3 is down; its traffic is relayed through n1.");
    }

    @Test
    void deadNodesCostReplicasAndThenTheQuorum() {
        assertThat(problems()).isEmpty();
        nodes.removeLast();
        only(Kind.NODE_SILENT);

        first.sees(Symptoms.Kind.UNREACHABLE, 3, 60);
        assertThat(problems())
                .extracting(Problem::kind)
                .containsExactly(Kind.NODE_DOWN, Kind.REPLICAS_MISSING);
        assertThat(problems())
                .allMatch(
                        one -> NOW.minusSeconds(60).equals(one.since()) && one.vshards().isEmpty());

        nodes.removeLast();
        first.sees(Symptoms.Kind.UNREACHABLE, 2, 20);
        Problem lost = problems().getFirst();
        assertThat(lost.sentence())
                .startsWith(
                        "In g0, g1, g2, only 1 of 3 replicas run, too few to go on; missing: n2,"
                                + " n3.");
        assertThat(lost.since()).isEqualTo(NOW.minusSeconds(20));
        assertThat(lost.remedy()).contains("`quorate recover`");
        assertThat(lost.vshards()).isEqualTo(VShardSet.ALL);
    }

    @Test
    void groupHasNoLeaderIfNoNodeHasSeenOneForLong() {
        nodes.forEach(node -> node.sees(Symptoms.Kind.LEADERLESS, 1, 1));
        first.sees(Symptoms.Kind.LEADERLESS, 2, 30);
        assertThat(problems()).isEmpty();

        first.sees(Symptoms.Kind.LEADERLESS, 1, 5);
        assertThat(only(Kind.NO_LEADER).vshards().toList())
                .isEqualTo(view.routing().vshardsOf(new GroupId(1)));
    }

    @Test
    void stalledLeaderExplainsTheRefusalsOfItsVShards() {
        first.refusals = List.of(new HealthReport.Refusal(0, 6_000, "it is late"));
        assertThat(only(Kind.VSHARDS_UNSERVED).sentence())
                .isEqualTo("Requests for v0 keep failing on n1: ‹it is late›.");

        second.replicas =
                List.of(
                        new HealthReport.Replica(
                                1,
                                true,
                                List.of(1L, 2L, 3L),
                                9,
                                5,
                                "",
                                List.of(),
                                ReplicaProgress.CURRENT));
        second.sees(Symptoms.Kind.UNAPPLIED, 1, 11);
        assertThat(only(Kind.VSHARDS_UNSERVED).sentence())
                .contains("the leader on n2 applies no entries");
    }

    @Test
    void moveIsStuckAfterTenMinutesWithoutProgress() {
        first.sees(Symptoms.Kind.VSHARD_MOVES, 1, 599);
        assertThat(problems()).isEmpty();
        second.sees(Symptoms.Kind.REPLICA_MOVE, 2, 600);
        assertThat(only(Kind.MOVE_STUCK).subject()).isEqualTo("g2");
    }

    @Test
    void restoreIsCriticalUnlessANodeRunsIt() {
        set(RestoreState.INCOMPLETE, "b 7");
        assertThat(only(Kind.RESTORE_INCOMPLETE).severity()).isEqualTo(Severity.CRITICAL);
        second.jobs = new HostFacts.Jobs("", true, false, 0, "");
        assertThat(only(Kind.RESTORE_INCOMPLETE).severity()).isEqualTo(Severity.WARNING);
    }

    private void follow(long secondsAgo, StandbyState.Tail tail) {
        long nowMicros = NOW.toEpochMilli() * 1_000;
        long micros = nowMicros - secondsAgo * 1_000_000;
        StandbyState state =
                new StandbyState(
                        7,
                        StandbyState.Stage.FOLLOWING,
                        new StandbyState.Source(
                                new BackupPlans.Target("/archive", ""), "source", 1),
                        new StandbyState.Base("backup", 1, 1_024),
                        new StandbyState.Progress(micros, micros, 0, tail, nowMicros),
                        new StandbyState.Loader(
                                new NodeId(1), 4, nowMicros, "", /* isStopped= */ false));
        set(RestoreState.INCOMPLETE, state.restore().text());
        apply(
                new RegistryChange.Put(
                        ClosedState.KEY, state.encode(), /* owner= */ null, RegistryChange.ANY));
    }

    @Test
    void aClosedSourceDoesNotAdviseResumingTasks() {
        apply(TaskPause.ofClass("Mail"));
        assertThat(only(Kind.TASKS_PAUSED).remedy()).contains("--resume Mail");

        apply(
                new RegistryChange.Put(
                        ClosedState.KEY,
                        HandOverState.fencing("standby").encode(),
                        /* owner= */ null,
                        RegistryChange.ANY));

        assertThat(problems()).extracting(Problem::kind).containsExactly(Kind.HANDED_OVER);
    }

    @Test
    void aStandbyLagsOnlyBehindASourceThatIsNotIdle() {
        follow(600, StandbyState.Tail.IDLE);
        assertThat(problems()).isEmpty();
        follow(61, StandbyState.Tail.CHANGES);
        assertThat(only(Kind.STANDBY_LAGS).severity()).isEqualTo(Severity.WARNING);
        follow(901, StandbyState.Tail.IDLE);
        assertThat(only(Kind.STANDBY_LAGS).severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void archiveNeedsAWriterThatKeepsUp() {
        set("cluster.archive", "/backups\nmore");
        assertThat(only(Kind.ARCHIVE_STOPPED).sentence())
                .isEqualTo("No node writes the archive in /backups.");
        second.jobs = new HostFacts.Jobs("", false, true, 2, "");
        assertThat(problems()).isEmpty();
        second.jobs = new HostFacts.Jobs("", false, true, 301, "");
        only(Kind.ARCHIVE_LAGS);
    }

    @Test
    void laterGoodBackupEndsTheProblemsOfBackups() {
        set("cluster.backup.schedule", "/backups\nPT1H\n" + NOW.minusSeconds(4_000) + "\n0");
        assertThat(problems()).isEmpty();
        set("cluster.backup.schedule", "/backups\nPT1H\n" + NOW.minusSeconds(6_000) + "\n0");
        second.jobs = new HostFacts.Jobs("the disk is full", false, false, 0, "");
        second.sees(Symptoms.Kind.BACKUP_FAILED, 0, 100);
        assertThat(problems())
                .extracting(Problem::kind)
                .containsExactly(Kind.BACKUP_OVERDUE, Kind.BACKUP_FAILED);

        set("cluster.backup.last", NOW.minusSeconds(50).toString());
        assertThat(problems()).isEmpty();
    }

    @Test
    void certificateOfAnotherNodeBecomesCriticalInItsLastDay() {
        long now = NOW.getEpochSecond();
        second.certificates =
                List.of(new HostFacts.Expiry("redis.tls-cert", now + 1, now + 90_000));
        assertThat(problems()).isEmpty();
        second.certificates = List.of(new HostFacts.Expiry("redis.tls-cert", now, now + 90_000));
        assertThat(only(Kind.CERTIFICATE_EXPIRES).severity()).isEqualTo(Severity.WARNING);
        second.certificates = List.of(new HostFacts.Expiry("redis.tls-cert", now, now + 80_000));
        assertThat(only(Kind.CERTIFICATE_EXPIRES).severity()).isEqualTo(Severity.CRITICAL);
    }

    @Test
    void writeStallsAreAProblemWhenTheyLast() {
        second.stalledMillis = 9_999;
        assertThat(problems()).isEmpty();
        second.stalledMillis = 12_000;
        assertThat(only(Kind.WRITES_STALLED).sentence())
                .startsWith("Writes on node 2 have waited 12 s");
    }

    @Test
    void securitySettingsAreComparedAmongTheNodesThatHaveThem() {
        first.security = List.of(new HostFacts.Guard("redis.tls-cert", "set"));
        assertThat(problems()).isEmpty();
        second.security = List.of(new HostFacts.Guard("redis.tls-cert", "not set"));
        assertThat(only(Kind.SECURITY_DIFFERS).sentence())
                .isEqualTo("The nodes differ in redis.tls-cert: not set on n2; set on n1.");
    }

    @Test
    void aQuotaIsReportedBeforeItIsFull() {
        for (int i = 0; i < 11_000; i++) {
            apply(SequenceEntries.advancing(view, i + "s".repeat(250), 1));
        }

        Problem problem = only(Kind.QUOTA_LOW);
        assertThat(problem.severity()).isEqualTo(Problem.Severity.WARNING);
        assertThat(problem.subject()).isEqualTo("sequences");
        assertThat(problem.remedy()).contains("drop");
    }

    @Test
    void aScheduleWhoseDirectoryNoNodeHasIsReportedAtOnceWithItsCommand() {
        set("cluster.backup.schedule", "/my backups\nPT6H\n" + NOW + "\n3\n/key");
        HostFacts.Jobs missing = new HostFacts.Jobs("", false, false, 0, "", NOW.toString());
        first.jobs = missing;
        second.jobs = missing;
        assertThat(problems()).isEmpty();

        nodes.getLast().jobs = missing;
        set("cluster.backup.last", NOW.toString());

        assertThat(only(Kind.BACKUP_OVERDUE).remedy())
                .contains("`quorate backup '/my backups' --key-file /key --every 6h --keep 3`");
    }

    @Test
    void aSuccessfulRestoreLeavesNoProblem() {
        set("cluster.archive", "/backups\nid");
        RestoreState restore = new RestoreState("b", 7, RestoreState.Stage.LOADING);
        second.jobs = new HostFacts.Jobs(restore.refusal(), false, true, 2, "");
        second.sees(Symptoms.Kind.BACKUP_FAILED, 0, 1);
        set(ArchiveSettings.HOLES, "5 open " + ArchiveHole.REPLACED);
        assertThat(only(Kind.ARCHIVE_HOLE).severity()).isEqualTo(Severity.WARNING);
        first.jobs = new HostFacts.Jobs("the disk is full", false, false, 0, "");
        assertThat(only(Kind.ARCHIVE_HOLE).severity()).isEqualTo(Severity.CRITICAL);

        set(ArchiveSettings.HOLES, "5 9 " + ArchiveHole.REPLACED);
        assertThat(problems()).isEmpty();
        set(ArchiveSettings.HOLES, "5 9 a file is missing");
        only(Kind.ARCHIVE_HOLE);
    }

    @Test
    void twoNodesWithOneRedisAddressAreReported() {
        List.of(1, 2).forEach(node -> announce(node, "127.0.0.1:6379", "host" + node + ":1"));
        assertThat(problems()).isEmpty();

        List.of(1, 2).forEach(node -> announce(node, "10.0.0.1:6379", "host" + node + ":1"));

        assertThat(only(Kind.NODE_DEGRADED).sentence()).contains("n1, n2", "10.0.0.1:6379");
    }

    private void announce(int node, String redis, String links) {
        NodeInfo known = view.topology().node(new NodeId(node));
        apply(
                new TopologyChange.Rejoin(
                        NodeInfo.joining(known.id(), links, redis)
                                .withPin(known.spkiPin())
                                .withWire(known.wire())
                                .withIncarnation(known.incarnation() + 1)));
    }

    @Test
    void aRestartedSoleSurvivorNamesTheOtherVotersAndTheRecovery() {
        view = MetadataView.EMPTY;
        first.uptimeSeconds = 3;
        first.replicas =
                List.of(
                        new HealthReport.Replica(
                                0,
                                false,
                                List.of(1L, 2L, 3L),
                                9,
                                0,
                                "",
                                List.of(),
                                ReplicaProgress.CURRENT));

        assertThat(only(Kind.VSHARDS_UNSERVED).sentence()).contains("n2, n3");
        assertThat(only(Kind.VSHARDS_UNSERVED).remedy()).contains("`quorate recover`");
    }
}
