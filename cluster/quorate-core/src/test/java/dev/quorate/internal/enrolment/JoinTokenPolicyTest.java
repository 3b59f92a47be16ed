package dev.quorate.internal.enrolment;

import static dev.quorate.internal.enrolment.TestMetadata.FIRST_CA;
import static dev.quorate.internal.enrolment.TestMetadata.SECOND;
import static dev.quorate.internal.enrolment.TestMetadata.TOKEN;
import static dev.quorate.internal.enrolment.TestMetadata.claim;
import static dev.quorate.internal.enrolment.TestMetadata.hash;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.enrolment.EnrolmentDecision.Issue;
import dev.quorate.internal.enrolment.EnrolmentDecision.Propose;
import dev.quorate.internal.enrolment.EnrolmentDecision.Refuse;
import dev.quorate.internal.metadata.rules.TokenRules;
import dev.quorate.internal.placement.Placement;
import dev.quorate.internal.placement.PlacementOptions;
import dev.quorate.internal.placement.SilentNodes;
import dev.quorate.metadata.JoinTokenState;
import dev.quorate.metadata.JoinTokenState.Lifecycle;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.KeyOwner;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The life cycle of join tokens (rule R23).
class JoinTokenPolicyTest {
    private static final NodeId N4 = new NodeId(4);
    private static final NodeId N5 = new NodeId(5);
    private static final long HOUR = 3600 * SECOND;

    private final TestMetadata metadata = new TestMetadata();

    JoinTokenPolicyTest() {
        apply(new JoinTokenTransition.Register(TOKEN, HOUR));
    }

    @Test
    void aNewTokenIsBoundToItsPresenterBeforeACertificateIsIssued() {
        EnrolmentDecision first = present(40);
        assertThat(first).isInstanceOf(Propose.class);
        apply(((Propose) first).entry());
        assertThat(token().lifecycle()).isEqualTo(Lifecycle.IN_FLIGHT);
        assertThat(metadata.view().topology().stateOf(N4)).isEqualTo(NodeState.JOINING);
        assertThat(metadata.view().ownerOf(hash(40))).isEqualTo(new KeyOwner.Member(N4));
        assertThat(present(40)).isEqualTo(new Issue(N4, metadata.now(), FIRST_CA));
    }

    @Test
    void theSameKeyAlwaysGetsTheSameCertificate() {
        bind(40);
        EnrolmentDecision issued = present(40);
        metadata.pass(30 * 60 * SECOND);
        assertThat(present(40)).isEqualTo(issued);
        apply(Objects.requireNonNull(JoinTokenPolicy.arrival(metadata.view(), N4)));
        assertThat(present(40)).isEqualTo(issued);
    }

    @Test
    void anotherKeyReplacesTheFirstAfterTheLease() {
        bind(40);
        assertThat(present(41))
                .isInstanceOf(Refuse.class)
                .extracting("retry")
                .isEqualTo(Retry.LATER);

        metadata.pass(JoinTokenPolicy.LEASE_MICROS);
        bind(41);

        assertThat(metadata.view().ownerOf(hash(40))).isInstanceOf(KeyOwner.Revoked.class);
        assertThat(metadata.view().topology().stateOf(N4)).isEqualTo(NodeState.REMOVED);
        assertThat(present(41)).isInstanceOf(Issue.class).extracting("node").isEqualTo(N5);
        assertRefusedForGood(present(40));
    }

    @Test
    void theFirstConnectionConsumesTheToken() {
        bind(40);
        assertThat(JoinTokenPolicy.arrival(metadata.view(), N5)).isNull();
        apply(Objects.requireNonNull(JoinTokenPolicy.arrival(metadata.view(), N4)));
        assertThat(token().lifecycle()).isEqualTo(Lifecycle.CONSUMED);
        assertThat(JoinTokenPolicy.arrival(metadata.view(), N4)).isNull();
        assertRefusedForGood(present(41));
        metadata.pass(2 * HOUR);
        assertThat(JoinTokenPolicy.overdue(metadata.view(), metadata.now())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecoveryEndsATokenInUseAndKeepsOnlyASurvivingPresenter(boolean hasSurvived) {
        bind(40);

        TokenRules.afterLoss(metadata.view(), List.of(hasSurvived ? N4 : new NodeId(1)))
                .forEach(this::apply);

        assertThat(metadata.view().isRevoked(N4)).isEqualTo(!hasSurvived);
        metadata.pass(JoinTokenPolicy.LEASE_MICROS);
        assertRefusedForGood(present(41));
        assertThat(TokenRules.afterLoss(metadata.view(), List.of(N4))).isEmpty();
    }

    @Test
    void aPresenterThatNeverConnectsIsRevokedAndTheTokenIsFreeAgain() {
        bind(40);
        assertThat(JoinTokenPolicy.overdue(metadata.view(), metadata.now())).isEmpty();
        metadata.pass(JoinTokenPolicy.LEASE_MICROS);
        clearUp();
        assertThat(token().lifecycle()).isEqualTo(Lifecycle.ISSUED);
        assertThat(metadata.view().topology().stateOf(N4)).isEqualTo(NodeState.REMOVED);
        assertRefusedForGood(present(40));
        bind(41);
    }

    @Test
    void aNodeThatHasNotConnectedGetsNoReplica() {
        bind(40);
        assertThat(given(N4)).isFalse();

        apply(Objects.requireNonNull(JoinTokenPolicy.arrival(metadata.view(), N4)));
        assertThat(given(N4)).isTrue();
    }

    private boolean given(NodeId node) {
        return Placement.next(metadata.view(), SilentNodes.NONE, PlacementOptions.DEFAULT).stream()
                .flatMap(step -> step.listeners().stream())
                .anyMatch(member -> member.node().equals(node));
    }

    @Test
    void tokenExpiresByLogTime() {
        metadata.pass(HOUR);
        assertRefusedForGood(present(40));
        clearUp();
        assertThat(token().lifecycle()).isEqualTo(Lifecycle.EXPIRED);
        assertRefusedForGood(present(40));
        assertThat(JoinTokenPolicy.overdue(metadata.view(), metadata.now())).isEmpty();
    }

    @Test
    void aWithdrawnTokenIsRejectedForAllPresenters() {
        bind(40);
        apply(JoinTokenPolicy.withdrawal(metadata.view(), TOKEN));
        assertThat(token().lifecycle()).isEqualTo(Lifecycle.ABORTED);
        assertThat(metadata.view().topology().stateOf(N4)).isEqualTo(NodeState.REMOVED);
        assertThat(metadata.view().ownerOf(hash(40))).isInstanceOf(KeyOwner.Revoked.class);
        assertRefusedForGood(present(40));
        assertRefusedForGood(present(41));
    }

    @Test
    void unknownTokenAndKeyOfAnotherNodeAreRefused() {
        Claim unknown =
                new Claim(
                        hash(71),
                        hash(40),
                        "",
                        "",
                        new TreeMap<>(),
                        new TreeMap<>(),
                        claim(40).wire());
        assertRefusedForGood(JoinTokenPolicy.present(metadata.view(), metadata.now(), unknown));
        assertRefusedForGood(present(1));
    }

    @Test
    void theHistoryContainsEveryStep() {
        bind(40);
        metadata.pass(JoinTokenPolicy.LEASE_MICROS);
        bind(41);
        apply(Objects.requireNonNull(JoinTokenPolicy.arrival(metadata.view(), N5)));
        assertThat(token().history())
                .extracting(JoinTokenState.Step::lifecycle)
                .containsExactly(
                        Lifecycle.ISSUED,
                        Lifecycle.IN_FLIGHT,
                        Lifecycle.IN_FLIGHT,
                        Lifecycle.CONSUMED);
    }

    /// A hundred nodes present the same token to nodes with outdated views, and answers are lost.
    /// At no time are two keys with a certificate valid.
    ///
    /// Rule R23: a lost reply must not let one token admit two nodes.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void atMostOneOfAHundredPresentersIsValidAtAnyTime(long seed) {
        Random random = new Random(seed);
        List<MetadataView> views = new ArrayList<>(List.of(metadata.view()));
        Map<Integer, NodeId> certified = new TreeMap<>();
        for (int step = 0; step < 2000; step++) {
            MetadataView seen =
                    views.get(views.size() - 1 - random.nextInt(Math.min(views.size(), 5)));
            int key = 100 + random.nextInt(100);
            switch (random.nextInt(10)) {
                case 0 -> metadata.pass(random.nextLong(120 * SECOND));
                case 1 -> JoinTokenPolicy.overdue(seen, metadata.now()).forEach(metadata::apply);
                case 2 -> {
                    // a certified node connects; links accept only valid keys
                    certified.forEach((holder, node) -> {
                        MetadataEntry arrival = JoinTokenPolicy.arrival(seen, node);
                        if (arrival != null && counts(holder, node) && random.nextInt(20) == 0) {
                            metadata.apply(arrival);
                        }
                    });
                }
                default -> {
                    switch (JoinTokenPolicy.present(seen, metadata.now(), claim(key))) {
                        case Propose(MetadataEntry entry) -> metadata.apply(entry);
                        case Issue issue -> certified.put(key, issue.node());
                        case Refuse _ -> {}
                    }
                }
            }
            views.add(metadata.view());
            assertThat(certified.entrySet().stream().filter(e -> counts(e.getKey(), e.getValue())))
                    .as("seed %d, step %d: keys that count", seed, step)
                    .hasSizeLessThanOrEqualTo(1);
        }
        assertThat(certified).as("seed %d: certified nodes", seed).isNotEmpty();
    }

    private boolean counts(int key, NodeId node) {
        return metadata.view().ownerOf(hash(key)).equals(new KeyOwner.Member(node));
    }

    private EnrolmentDecision present(int key) {
        return JoinTokenPolicy.present(metadata.view(), metadata.now(), claim(key));
    }

    private void bind(int key) {
        assertThat(present(key)).isInstanceOf(Propose.class);
        apply(((Propose) present(key)).entry());
    }

    private void clearUp() {
        List<MetadataEntry> entries = JoinTokenPolicy.overdue(metadata.view(), metadata.now());
        assertThat(entries).hasSize(1);
        apply(entries.getFirst());
    }

    private void apply(MetadataEntry entry) {
        assertThat(metadata.apply(entry)).isEqualTo(new MetadataOutcome.Applied());
    }

    private JoinTokenState token() {
        return Objects.requireNonNull(metadata.view().tokens().token(TOKEN));
    }

    private static void assertRefusedForGood(EnrolmentDecision decision) {
        assertThat(decision).isInstanceOf(Refuse.class).extracting("retry").isEqualTo(Retry.NEVER);
    }
}
