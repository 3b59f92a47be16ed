package dev.quorate.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.node.ShardChangeSender.ForGroup;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.node.runtime.ClientRequest;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.runtime.RequestQueue;
import dev.quorate.internal.node.runtime.ViewTracker;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Counts the round trips to a group that loses some requests.
class ShardChangeSenderTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final GroupId GROUP = new GroupId(1);
    private static final int PIECES = 512;

    private final LossyGroup group = new LossyGroup();
    private final ShardChangeSender sender =
            new ShardChangeSender(
                    new RequestGateway(
                            group,
                            0,
                            () -> "",
                            () -> "",
                            new MetadataPort(
                                            new ViewTracker(new ClusterId(1, 1), new NodeId(1)),
                                            new NodeBoundary(group::nanos))
                                    .sealGate(),
                            new NodeBoundary(group::nanos)));

    @Test
    void lateStepsAreRepeatedTogether() {
        group.lostCount = VShardId.COUNT;
        List<ForGroup> steps =
                VShardId.all().stream()
                        .map(vshard -> new ForGroup(GROUP, new ShardChange.Restore(vshard, 1)))
                        .toList();

        assertThat(sender.decided(steps, LIMIT, "")).containsOnly(ShardAnswer.DONE);
        assertThat(group.roundTrips).isEqualTo(2);
    }

    @Test
    void piecesThatHaveOvertakenALostOneAreRepeatedTogether() {
        group.lostCount = 1;

        assertThat(sender.inOrder(pieces(1), LIMIT, "")).isNull();
        assertThat(group.lastPiece).isEqualTo(PIECES);
        assertThat(group.roundTrips).isEqualTo(3);
    }

    @Test
    void piecesThatStayRefusedAreNotRepeated() {
        List<ForGroup> pieces = pieces(2);

        assertThat(sender.inOrder(pieces, LIMIT, "")).isEqualTo(pieces.getFirst());
        assertThat(group.roundTrips).isEqualTo(1);
    }

    private static List<ForGroup> pieces(long first) {
        return LongStream.rangeClosed(first, PIECES)
                .mapToObj(piece ->
                        new ShardChange.Load(new VShardId(0), 1, 2, piece, Bytes.EMPTY, List.of()))
                .map(load -> new ForGroup(GROUP, load))
                .toList();
    }

    /// Answers all requests in flight when their sender waits, in virtual time.
    private static final class LossyGroup implements RequestQueue, Scheduler {
        private final List<ClientRequest> inFlight = new ArrayList<>();
        private int lostCount;
        private int roundTrips;
        private long lastPiece;
        private long nanos;

        @Override
        public boolean offer(ClientRequest request) {
            return inFlight.add(request);
        }

        @Override
        public <T> T join(CompletableFuture<T> future) {
            if (!future.isDone()) {
                roundTrips++;
                inFlight.forEach(request -> request.answer(outcomeOf(request)));
                inFlight.clear();
            }
            return future.join();
        }

        private Outcome outcomeOf(ClientRequest request) {
            if (lostCount-- > 0) {
                return new Outcome.Unknown("the deadline has passed");
            }
            ShardAnswer answer = ShardAnswer.DONE;
            Bytes payload = ((NodeInput.SessionWrite) request.input()).payload();
            if (ShardChange.decode(payload) instanceof ShardChange.Load load) {
                lastPiece += load.number() == lastPiece + 1 ? 1 : 0;
                answer = load.number() <= lastPiece ? ShardAnswer.DONE : ShardAnswer.REFUSED;
            }
            return new Outcome.Applied(
                    GROUP, LogPosition.ZERO, 0, Outcome.Served.WRITTEN, answer.encode());
        }

        @Override
        public <T> T get(CompletableFuture<T> future, Duration limit) {
            return join(future);
        }

        @Override
        public void after(long delayNanos, Runnable action) {
            nanos += delayNanos;
            action.run();
        }

        @Override
        public Scheduler scheduler() {
            return this;
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public long wallMicros() {
            return 0;
        }

        @Override
        public long clusterMicros() {
            return 0;
        }

        @Override
        public long latestMicros() {
            return 0;
        }

        @Override
        public long randomId() {
            return 0;
        }

        @Override
        public void cancel(long requestId) {}
    }
}
