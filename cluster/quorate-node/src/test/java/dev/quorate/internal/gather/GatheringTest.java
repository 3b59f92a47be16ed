package dev.quorate.internal.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Rule Q8: unlimited hedges would overload a slow cluster.
class GatheringTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final GroupId G1 = new GroupId(1);
    private static final long SECOND = 1_000_000_000;
    private static final VShardSet BOTH = VShardSet.of(VShardId.all().subList(0, 2));
    private static final VShardSet FIRST = VShardSet.of(VShardId.all().subList(0, 1));

    private final HedgePolicy hedges = new HedgePolicy();
    private final Gathering gathering =
            new Gathering(
                    BOTH,
                    new Gathering.Routes() {
                        @Override
                        public List<GroupId> owners() {
                            return List.of(G1, G1);
                        }

                        @Override
                        public List<NodeId> replicas(GroupId group) {
                            return List.of(N1, N2);
                        }
                    },
                    hedges,
                    SECOND,
                    5 * SECOND);

    /// Checks rule G11.
    @Test
    void aLargeGroupIsDividedAmongItsReadersAndAFailedPartGoesToThePreferredOne() {
        Gathering divided =
                new Gathering(
                        VShardSet.of(VShardId.all()),
                        new Gathering.Routes() {
                            @Override
                            public List<GroupId> owners() {
                                return Collections.nCopies(VShardId.COUNT, G1);
                            }

                            @Override
                            public List<NodeId> replicas(GroupId group) {
                                return List.of(N1, N2);
                            }

                            @Override
                            public List<NodeId> readers(GroupId group) {
                                return List.of(N1, N2);
                            }
                        },
                        hedges,
                        SECOND,
                        SECOND);
        VShardSet lower = VShardSet.of(VShardId.all().subList(0, 512));
        VShardSet upper = VShardSet.of(VShardId.all().subList(512, 1024));
        assertThat(divided.step(0, new Gathering.Input.Wakeup()))
                .containsExactly(ask(0, N1, lower), ask(1, N2, upper));
        assertThat(
                        divided.step(
                                0,
                                new Gathering.Input.Failed(
                                        1, QueryFailure.lost("it is down").outcome())))
                .containsExactly(new Gathering.Effect.Drop(1), ask(2, N1, upper));
    }

    private static Gathering.Effect ask(int request, NodeId node, VShardSet vshards) {
        return new Gathering.Effect.Ask(request, node, new TreeMap<>(Map.of(G1, vshards)));
    }

    private static Gathering.Input answer(int request, VShardSet vshards) {
        return new Gathering.Input.Answered(
                request,
                List.of(new Receipt.Part(G1, vshards, N1, LogPosition.ZERO, 0, 0)),
                Map.of());
    }

    private List<Gathering.Effect> wake(long nanos) {
        return gathering.step(nanos, new Gathering.Input.Wakeup());
    }

    /// Rule Q2: results that were combined cannot be subtracted again.
    @Test
    void aSlowRequestIsHedgedAndAnOverlappingAnswerIsDroppedWhole() {
        IntStream.range(0, 20).forEach(_ -> hedges.requested());
        assertThat(wake(0)).containsExactly(ask(0, N1, BOTH));
        assertThat(wake(SECOND)).containsExactly(ask(1, N2, BOTH));

        assertThat(gathering.step(SECOND, answer(1, FIRST)))
                .containsExactly(new Gathering.Effect.Accept(1));
        assertThat(gathering.step(SECOND, answer(0, BOTH)))
                .containsExactly(new Gathering.Effect.Drop(0));
        assertThat(wake(2 * SECOND)).containsExactly(ask(2, N1, BOTH.minus(FIRST)));
    }

    /// Rule Q3: callers would overlook a flag that marks a result as incomplete.
    @Test
    void withoutCreditNothingIsHedgedAndTheDeadlineNamesWhatIsMissing() {
        wake(0);
        assertThat(wake(SECOND)).isEmpty();
        assertThat(((Gathering.Effect.Done) wake(5 * SECOND).getLast()).missing())
                .containsValue(BOTH);
    }

    /// Rule Q11: nodes differ during a rolling upgrade.
    @Test
    void aNodeWithoutTheFunctionIsReplacedAndNotAskedAgain() {
        Outcome.Rejected unsupported =
                QueryFailure.permanent(Outcome.Code.UNSUPPORTED, "old").outcome();
        wake(0);

        assertThat(gathering.step(1, new Gathering.Input.Failed(0, unsupported)))
                .endsWith(ask(1, N2, BOTH));
        assertThat(
                        ((Gathering.Effect.Done)
                                        gathering
                                                .step(2, new Gathering.Input.Failed(1, unsupported))
                                                .getLast())
                                .missing())
                .isEqualTo(Map.of(unsupported, BOTH));
    }
}
