package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.types.Hash64;
import dev.quorate.query.Receipt;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The sharded state of the whole cluster, accessible from every node. Thread-safe.
///
/// The sealed [Outcome] is the primary result. Futures complete on virtual threads, so code that
/// depends on them may block; [Cluster#completingOn] chooses other threads. Cancel a future to
/// cancel its request.
public interface Shards {
    /// Deadline of requests for which the caller sets none.
    Duration DEFAULT_DEADLINE = Duration.ofSeconds(5);

    /// Replicates a command; a node that does not lead forwards it.
    CompletableFuture<Outcome> submit(
            VShardId vshard, Bytes command, Duration deadline, Reach reach);

    /// Replicates a command, and measures it.
    ///
    /// @param times receives where the time went before the future completes, if that took more
    ///   than a millisecond; must not block
    default CompletableFuture<Outcome> submit(
            VShardId vshard,
            Bytes command,
            Duration deadline,
            Reach reach,
            Consumer<WriteTimes> times) {
        return submit(vshard, command, deadline, reach);
    }

    /// Replicates a command that is applied once even if it is sent repeatedly. Used by
    /// [#session()].
    ///
    /// @param payload an encoded [dev.quorate.internal.session.SessionCommand]
    CompletableFuture<Outcome> submitOnce(
            VShardId vshard, Bytes payload, Duration deadline, Reach reach);

    /// Queries the state machine.
    CompletableFuture<Outcome> ask(
            VShardId vshard, Bytes query, ReadLevel level, Duration deadline, Reach reach);

    /// The epoch since which a vShard belongs to its present group; 0 while that is unknown. Log
    /// indexes are comparable only within one epoch. So the number also differs between clusters,
    /// and changes with a restore or a recovery.
    default long epochOf(VShardId vshard) {
        return 0;
    }

    /// The vShards of each group, as far as this node knows; one set with all if it does not.
    default List<VShardSet> byGroup() {
        return List.of(VShardSet.ALL);
    }

    /// The same shards for a caller that retries requests itself: those for a vShard that is moving
    /// or paused are rejected at once. Otherwise each is retried until its deadline, so concurrent
    /// writes have no order.
    default Shards withoutRetries() {
        return this;
    }

    /// The same shards for a caller that prefers a late result to an unknown outcome. The deadline
    /// of a write is extended, by a minute at most, while its entry is committed and only waits for
    /// a busy state machine.
    default Shards awaitingResults() {
        return this;
    }

    /// The cluster version, as far as this node has applied it.
    int clusterVersion();

    /// Whether requests are accepted: false once the node stops.
    boolean isOpen();

    /// A client whose writes are applied exactly once, and are resent after a change of leader.
    default Session session() {
        return new Session(this);
    }

    /// Replicates a command to the shard of `key`. After a failure with [UnknownException] it may
    /// or may not have been applied: use a [#session()] for a certain result.
    ///
    /// @return the state machine's answer; fails with [RejectedException] or [UnknownException]
    default CompletableFuture<byte[]> write(byte[] key, byte[] command) {
        CompletableFuture<Outcome> asked =
                submit(
                        KeySlot.vshardOf(key),
                        Bytes.copyOf(command),
                        DEFAULT_DEADLINE,
                        Reach.FORWARD);
        return GivingUp.on(asked, asked.thenApply(Shards::result));
    }

    /// Replicates a command that is applied once, however often and by whichever client it is sent
    /// with this id: for clients that store the id first, and repeat the write after a crash.
    ///
    /// @return the state machine's answer to the first attempt that was applied; fails with
    ///   [RejectedException] or [UnknownException], after which the call may be repeated. Another
    ///   command with this id fails with a [dev.quorate.entity.EntityException] of the kind
    ///   `KEY_REUSED`
    default CompletableFuture<byte[]> writeOnce(RequestId id, byte[] key, byte[] command) {
        Bytes entry = Bytes.copyOf(command);
        SessionKey shared = SessionKey.of(id, KeySlot.vshardOf(key));
        if (ClusterFeature.BOUND_IDEMPOTENCY_KEYS.isIn(clusterVersion())) {
            shared = shared.boundTo(Hash64.of(entry));
        }
        CompletableFuture<Outcome> asked = session().submitOnce(shared, entry, DEFAULT_DEADLINE);
        return GivingUp.on(asked, asked.thenApply(Shards::result));
    }

    /// Queries the shard of `key`.
    ///
    /// @return what the state machine answered; fails with [RejectedException] or
    ///   [UnknownException]
    default CompletableFuture<byte[]> read(byte[] key, byte[] query, ReadLevel level) {
        CompletableFuture<Outcome.Applied> asked = readFrom(key, query, level, Reach.FORWARD);
        return GivingUp.on(asked, asked.thenApply(answer -> answer.result().toByteArray()));
    }

    /// Queries the shard of `key`. The result includes the last log position that it reflects, that
    /// entry's log time, and its consistency guarantee.
    ///
    /// @param reach [Reach#HERE] lets this node's own replica answer, even if it does not lead
    /// @return the answer; fails with [RejectedException] or [UnknownException]
    default CompletableFuture<Outcome.Applied> readFrom(
            byte[] key, byte[] query, ReadLevel level, Reach reach) {
        CompletableFuture<Outcome> asked =
                ask(KeySlot.vshardOf(key), Bytes.copyOf(query), level, DEFAULT_DEADLINE, reach);
        return GivingUp.on(asked, asked.thenApply(Outcomes::applied));
    }

    /// Queries the shard of `key` in a state that is at least as new as in a query's receipt. This
    /// node's replica answers alone if it has that state.
    default CompletableFuture<byte[]> readAtLeast(byte[] key, byte[] query, Receipt receipt) {
        long notBeforeMicros = receipt.stampMicrosOf(VShardSet.of(List.of(KeySlot.vshardOf(key))));
        return readFrom(key, query, ReadLevel.LOCAL, Reach.NEAREST)
                .thenCompose(local ->
                        local.stampMicros() >= notBeforeMicros
                                ? CompletableFuture.completedFuture(local.result().toByteArray())
                                : read(key, query, ReadLevel.LINEARIZABLE));
    }

    /// A new id for [#writeOnce], valid for half an hour.
    static RequestId newRequestId() {
        return RequestId.create(System.currentTimeMillis(), new SecureRandom());
    }

    /// A new id for [#writeOnce] that is valid, and whose result is kept, only for `life`.
    ///
    /// @param life from a second to half an hour
    static RequestId newRequestId(Duration life) {
        return RequestId.create(System.currentTimeMillis(), life, new SecureRandom());
    }

    private static byte[] result(Outcome outcome) {
        return Outcomes.applied(outcome).result().toByteArray();
    }
}
