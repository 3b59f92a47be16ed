package dev.quorate.internal.kv.route;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ForwardedWritesTest {
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Outcome UNKNOWN = new Outcome.Unknown("the link broke");
    private static final Outcome ORDINARY = new Outcome.Unknown("sent without a session");

    private final Leader leader = new Leader();
    private final ForwardedWrites writes = new ForwardedWrites(leader, leader, DEADLINE);

    private Outcome write(Outcome... outcomes) {
        leader.sent.clear();
        leader.outcomes = new ArrayDeque<>(List.of(outcomes));
        return writes.submit(
                        new VShardId(7),
                        Bytes.utf8("incr"),
                        () -> CompletableFuture.completedFuture(ORDINARY))
                .join();
    }

    private Outcome applied(int resultBytes) {
        return new Outcome.Applied(
                new GroupId(1),
                LogPosition.ZERO,
                leader.wallMicros(),
                Outcome.Served.WRITTEN,
                Bytes.wrap(new byte[resultBytes]));
    }

    private static Outcome rejected(Outcome.Code code) {
        return new Outcome.Rejected(code, Outcome.Retry.LATER, null, "not now");
    }

    @Test
    void theSameWriteIsRepeatedUntilItsOutcomeIsKnown() {
        Outcome applied = applied(1);
        assertThat(write(UNKNOWN, rejected(Outcome.Code.OVERLOADED), applied)).isEqualTo(applied);
        Bytes first = leader.sent.getFirst();
        assertThat(leader.sent).containsExactly(first, first, first);

        write(applied);
        assertThat(leader.sent).hasSize(1).doesNotContain(first);
    }

    @Test
    void aCertainRejectionIsLeftToTheCaller() {
        Outcome refusal = rejected(Outcome.Code.NO_LEADER);
        assertThat(write(refusal)).isEqualTo(refusal);
        assertThat(leader.sent).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_LEADER", "OVERLOADED", "EXPIRED"})
    void aWriteInDoubtIsNeitherRejectedNorSentWithoutItsSession(Outcome.Code code) {
        assertThat(write(UNKNOWN, rejected(code)))
                .isInstanceOf(Outcome.Unknown.class)
                .isNotEqualTo(ORDINARY);
        assertThat(leader.nanos).isEqualTo(DEADLINE.toNanos());
    }

    @ParameterizedTest
    @EnumSource(names = {"OVERLOADED", "EXPIRED", "INVALID"})
    void aGroupThatRefusesSessionWritesGetsOrdinaryOnesForAWhile(Outcome.Code code) {
        assertThat(write(rejected(code))).isEqualTo(ORDINARY);
        assertThat(write(applied(1))).isEqualTo(ORDINARY);
        leader.nanos += ForwardedWrites.ADVANCE_NANOS;
        assertThat(write(applied(1))).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void largeResultsStayWithinTheAllowance() {
        int resultBytes = 100_000;
        long keptBytes = 0;
        for (; leader.nanos < DEADLINE.toNanos(); leader.nanos += 5_000_000) {
            keptBytes += write(applied(resultBytes)).equals(ORDINARY) ? 0 : resultBytes;
        }
        assertThat(keptBytes)
                .isBetween(ForwardedWrites.KEPT_BYTES_MAX, ForwardedWrites.KEPT_BYTES_MAX * 5 / 4);
    }

    /// Replies with given outcomes, of which it repeats the last. A timer advances the clock.
    private static final class Leader implements Shards, Scheduler {
        final List<Bytes> sent = new ArrayList<>();
        Queue<Outcome> outcomes = new ArrayDeque<>();
        long nanos;

        @Override
        public CompletableFuture<Outcome> submitOnce(
                VShardId vshard, Bytes payload, Duration deadline, Reach reach) {
            sent.add(payload);
            return CompletableFuture.completedFuture(
                    outcomes.size() > 1 ? outcomes.remove() : outcomes.element());
        }

        @Override
        public CompletableFuture<Outcome> submit(
                VShardId vshard, Bytes command, Duration deadline, Reach reach) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Outcome> ask(
                VShardId vshard, Bytes query, ReadLevel level, Duration deadline, Reach reach) {
            throw new UnsupportedOperationException();
        }

        @Override
        public int clusterVersion() {
            return ClusterVersion.LATEST;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public long wallMicros() {
            return nanos / 1_000;
        }

        @Override
        public long randomId() {
            return 42;
        }

        @Override
        public void after(long delayNanos, Runnable action) {
            nanos += delayNanos;
            action.run();
        }

        @Override
        public <T> T get(CompletableFuture<T> future, Duration limit) {
            return future.join();
        }

        @Override
        public <T> T join(CompletableFuture<T> future) {
            return future.join();
        }
    }
}
