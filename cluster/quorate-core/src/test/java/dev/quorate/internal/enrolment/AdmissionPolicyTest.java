package dev.quorate.internal.enrolment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The decisions that the scenario `one-configuration` rarely reaches, or does not check.
class AdmissionPolicyTest {
    private static final Bytes AUTHORITY = TestMetadata.FIRST_CA.sha256();
    private static final List<String> FOUNDERS = List.of("host1:1", "host2:1", "host3:1");

    private final TestMetadata metadata = new TestMetadata();
    private final AdmissionPolicy policy =
            new AdmissionPolicy(
                    new ClusterId(1, 2),
                    new NodeId(1),
                    List.of(TestMetadata.hash(1), TestMetadata.hash(2), TestMetadata.hash(3)),
                    1);

    @Test
    void aFounderThatHasRunGetsNoSecondTicket() {
        Inquiry founder = inquiry(2, "host2:1", Map.of());
        assertThat(policy.decideAlone(metadata.view(), AUTHORITY, founder))
                .isEqualTo(new AdmissionPolicy.HandTicket(new NodeId(2), AUTHORITY));

        metadata.apply(new TopologyChange.Rejoin(TestMetadata.node(2).withIncarnation(1)));

        assertThat(policy.decideAlone(metadata.view(), AUTHORITY, founder))
                .isEqualTo(new AdmissionPolicy.Decline(new InquiryReply.KeySpent()));
    }

    @Test
    void aSecondNodeWithTheNameOfALiveMemberIsReported() {
        policy.observe(metadata.view(), _ -> true, 0);

        assertThat(policy.decide(metadata.view(), inquiry(9, "host2:1", Map.of())))
                .isEqualTo(
                        new AdmissionPolicy.NameInUse(
                                "two live nodes have the name host2:1: member n2 still answers"));
    }

    @Test
    void aReplacementKeepsTheLabelsOfItsMachineButIsNotDrained() {
        NodeId old = new NodeId(2);
        metadata.apply(
                new TopologyChange.ChangeLabels(
                        old, new TreeMap<>(Map.of("zone", "b", NodeInfo.LEADER, NodeInfo.NO))));
        policy.observe(metadata.view(), node -> !node.equals(old), 0);
        policy.observe(metadata.view(), node -> !node.equals(old), 1);

        metadata.apply(
                ((AdmissionPolicy.Register)
                                policy.decide(metadata.view(), inquiry(9, "host2:1", Map.of())))
                        .entry());

        assertThat(metadata.view().topology().nodes().getLast().labels())
                .isEqualTo(Map.of("zone", "b"));
    }

    @Test
    void aNodeGivesUpOnlyIfMostFoundersRefuseItsSecret() {
        Formation formation = new Formation(inquiry(9, "host9:1", Map.of()), 0);
        formation.keySaved();
        InquiryReply denied = new InquiryReply.Denied("wrong secret");
        long laterNanos = 10 * Formation.ROUND_NANOS;

        var _ = formation.step(0);
        formation.replied(1, "host1:1", denied);
        assertThat(formation.step(Formation.ROUND_NANOS)).isInstanceOf(Formation.Sleep.class);
        assertThat(formation.waitingFor()).contains("host1:1 (wrong secret)");

        var _ = formation.step(laterNanos);
        formation.replied(2, "host1:1", denied);
        formation.replied(2, "host2:1", denied);
        assertThat(formation.step(2 * laterNanos)).isInstanceOf(Formation.Abort.class);
    }

    /// A founder with a new key was emptied, and may have been a member between the two rounds.
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void theFirstFounderFoundsOnlyAfterTwoRoundsWithTheSameKeys(int emptied) {
        Formation first =
                new Formation(inquiry(1, "host1:1", Map.of()), -Formation.OBJECTION_NANOS);
        first.keySaved();
        for (int round = 1; round <= 3; round++) {
            assertThat(first.step(0)).isEqualTo(new Formation.Inquire(round, FOUNDERS));
            for (int founder = 1; founder <= 3; founder++) {
                String name = FOUNDERS.get(founder - 1);
                int key = founder == emptied && round > 1 ? 9 : founder;
                first.replied(round, name, new InquiryReply.Empty(inquiry(key, name, Map.of())));
            }
        }

        assertThat(first.step(0)).isInstanceOf(Formation.FoundCluster.class);
    }

    @Test
    void anAdmissionIsDroppedAfterTheNodeHasRepliedEmpty() {
        Formation second = new Formation(inquiry(2, "host2:1", Map.of()), 0);
        second.keySaved();
        var _ = second.step(0);

        assertThat(second.reply(inquiry(1, "host1:1", Map.of())))
                .isInstanceOf(InquiryReply.Empty.class);
        second.replied(1, "host3:1", new InquiryReply.Admitted(new ClusterId(1, 2), Bytes.EMPTY));

        assertThat(second.step(0)).isInstanceOf(Formation.Sleep.class);
    }

    private static Inquiry inquiry(int key, String name, Map<String, String> labels) {
        Claim claim =
                new Claim(
                        Bytes.EMPTY,
                        TestMetadata.hash(key),
                        name,
                        "",
                        new TreeMap<>(),
                        new TreeMap<>(labels),
                        new VersionRange(1, 1));
        return new Inquiry(claim, Bytes.EMPTY, FOUNDERS, null);
    }
}
