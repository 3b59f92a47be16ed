package dev.quorate.node;

import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.body.TransactionCalls;
import dev.quorate.internal.node.call.view.SnapshotQueue;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.types.Unicode;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.RequestId;
import dev.quorate.types.SlotSet;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/// Runs transactions and snapshots across groups. Together with plain writes and linearizable reads
/// they are strictly serializable. Thread-safe.
///
/// A body may run several times and on another thread, and a run that is discarded may see
/// inconsistent values. So it must have no effects except through its parameter. Only the result or
/// exception of a valid run reaches the caller.
///
/// Methods throw a [RejectedException] if nothing was written, and an [UnknownException] if that is
/// not known. An interrupted call throws the latter, and leaves the thread interrupted.
///
/// Nothing is written after these exceptions either:
///
/// - [IllegalArgumentException] for no keys, or a service without a `TransactionalState`;
/// - [IllegalStateException] for a nested call, a use of the transaction on another thread or after
///   the body, a `NotYet`, or a command that creates another key;
/// - [dev.quorate.api.UnloadableState] if a changed key does not survive `save(key)` and `add`;
/// - any exception of the body or of `apply`. A checked one from another thread is the cause of a
///   `CompletionException`.
public final class TransactionClient {
    /// Includes the pause after the previous snapshot.
    private static final Duration SNAPSHOT_DEADLINE = Duration.ofSeconds(30);

    private static final Duration AGE_MAX = Duration.ofMinutes(1);

    private static final ClassValue<Codec<?>> JSON =
            new ClassValue<>() {
                @Override
                protected Codec<?> computeValue(Class<?> type) {
                    return Json.codec(type);
                }
            };

    private final TransactionCalls calls;
    private final SnapshotQueue snapshots;
    private final Duration limit;
    private final Duration snapshotLimit;
    private final @Nullable Duration kept;

    public TransactionClient(ClientNode node) {
        this(
                new TransactionCalls(node),
                new SnapshotQueue(node),
                Shards.DEFAULT_DEADLINE,
                SNAPSHOT_DEADLINE,
                /* kept= */ null);
    }

    private TransactionClient(
            TransactionCalls calls,
            SnapshotQueue snapshots,
            Duration limit,
            Duration snapshotLimit,
            @Nullable Duration kept) {
        this.kept = kept;
        this.calls = calls;
        this.snapshots = snapshots;
        this.limit = calls.minDeadline().lengthen(limit);
        this.snapshotLimit = calls.minDeadline().lengthen(snapshotLimit);
    }

    /// The same client with another deadline than 5 seconds for a transaction and 30 for a
    /// snapshot.
    ///
    /// @param deadline for all runs of a body together; at most half an hour
    public TransactionClient withDeadline(Duration deadline) {
        Session.requireLimit(deadline);
        return new TransactionClient(calls, snapshots, deadline, deadline, kept);
    }

    /// The same client with another time than a day for the results of idempotency keys.
    ///
    /// @param time from a second to ten years. Without entities, a transaction is refused if that
    ///   is more than half an hour
    public TransactionClient keepingResults(Duration time) {
        return new TransactionClient(calls, snapshots, limit, snapshotLimit, time);
    }

    /// Locks the keys, runs the body, and commits all its writes; none if it throws.
    ///
    /// @param keys at least one
    public <R extends @Nullable Object> R transact(
            List<String> keys, Function<Transaction, R> body) {
        return transactBinary(utf8(keys), body);
    }

    /// Like [#transact], without blocking. The future completes on a thread that may block.
    public <R extends @Nullable Object> CompletableFuture<R> transactAsync(
            List<String> keys, Function<Transaction, R> body) {
        return calls.runAsync(utf8(keys), body, limit);
    }

    /// Like [#transact], for a state machine whose keys are not text.
    public <R extends @Nullable Object> R transactBinary(
            List<byte[]> keys, Function<Transaction, R> body) {
        return calls.run(keys, body, limit);
    }

    /// Commits once, however often and by whichever process it is called with this id and the same
    /// first key. Later calls get the first result or refusal, or `KEY_REUSED` if their further
    /// keys differ. Retry after an [UnknownException].
    ///
    /// Exceptions of the body other than refusals are not kept. Wrap a generic result in a record.
    ///
    /// @param result the class of the result, which is kept as [Json]; `Void.class` for none
    @SuppressWarnings("unchecked") // the codec was made from this class
    public <R extends @Nullable Object> R transactOnce(
            RequestId id,
            List<String> keys,
            Class<@NonNull R> result,
            Function<Transaction, R> body) {
        return transactOnce(id, keys, (Codec<R>) JSON.get(result), body);
    }

    /// Commits once for all calls with the caller's own key, such as an HTTP `Idempotency-Key`.
    /// Later calls get the first result or refusal. With other `keys` they fail with a
    /// [dev.quorate.entity.EntityException] of the kind `KEY_REUSED`. Bodies cannot be compared, so
    /// pass the request itself if it has further content, such as an amount.
    ///
    /// With entities the result is kept for a day, or as [#keepingResults] says, also in backups;
    /// otherwise for half an hour.
    @SuppressWarnings("unchecked") // the codec was made from this class
    public <R extends @Nullable Object> R transactOnce(
            String idempotencyKey,
            List<String> keys,
            Class<@NonNull R> result,
            Function<Transaction, R> body) {
        List<byte[]> encoded = utf8(keys);
        return calls.runOnce(
                idempotencyKey,
                kept,
                TransactionCalls.digestOf(encoded),
                encoded,
                (Codec<R>) JSON.get(result),
                body,
                limit);
    }

    /// Like [#transactOnce(String, List, Class, Function)], but a later call fails with
    /// `KEY_REUSED` if its request is another one, whatever its keys are.
    ///
    /// @param request what the caller was asked to do, such as a record; compared as [Json]
    @SuppressWarnings("unchecked") // the codecs were made from these classes
    public <R extends @Nullable Object> R transactOnce(
            String idempotencyKey,
            Object request,
            List<String> keys,
            Class<@NonNull R> result,
            Function<Transaction, R> body) {
        Bytes json =
                ExactCodec.of(((Codec<Object>) JSON.get(request.getClass())))
                        .encodeRequest(request);
        long digest = Hash64.of(Hash64.of(Bytes.utf8(request.getClass().getSimpleName())), json);
        return calls.runOnce(
                idempotencyKey, kept, digest, utf8(keys), (Codec<R>) JSON.get(result), body, limit);
    }

    /// Like [#transactOnce(RequestId, List, Class, Function)], with another format of the result,
    /// such as [dev.quorate.service.Service#answers].
    public <R extends @Nullable Object> R transactOnce(
            RequestId id, List<String> keys, Codec<R> result, Function<Transaction, R> body) {
        return transactBinaryOnce(id, utf8(keys), result, body);
    }

    /// Like [#transactOnce], for a state machine whose keys are not text.
    public <R extends @Nullable Object> R transactBinaryOnce(
            RequestId id, List<byte[]> keys, Codec<R> result, Function<Transaction, R> body) {
        return calls.runOnce(id, keys, result, body, limit);
    }

    /// Reads all groups at one moment during this call. Unless the machines are
    /// [dev.quorate.api.Viewable], writers wait until the body returns.
    ///
    /// Concurrent callers share a snapshot. A call may wait, so that snapshots stop writers for at
    /// most a tenth of the time. A slow body pauses only later calls of the same code.
    ///
    /// A body is slow above 200 ms. Later calls of the same lambda or class are rejected at once if
    /// its pause outlasts their deadline. A body that has computed for over 3.5 seconds after its
    /// last read runs again without locks, on prefetched replies.
    public <R extends @Nullable Object> R snapshot(Function<ClusterSnapshot, R> body) {
        return snapshot(Duration.ZERO, body);
    }

    /// Reads all groups at one moment, but accepts this node's previous snapshot if that can answer
    /// the body's queries.
    ///
    /// @param ageMax how long before this call its moment may be; at most a minute
    public <R extends @Nullable Object> R snapshot(
            Duration ageMax, Function<ClusterSnapshot, R> body) {
        if (ageMax.isNegative() || ageMax.compareTo(AGE_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the age of a snapshot must be between 0 and 1 minute: " + ageMax);
        }
        return snapshots.run(ageMax, body, snapshotLimit);
    }

    /// Runs an action, perhaps several times, while these slots do not change.
    ///
    /// @param deadline null for that of snapshots
    <R> R underSnapshot(SlotSet slots, @Nullable Duration deadline, Supplier<R> action) {
        return snapshots.runLocked(slots, action, deadline == null ? snapshotLimit : deadline);
    }

    private static List<byte[]> utf8(List<String> keys) {
        List<byte[]> encoded = new ArrayList<>(keys.size());
        keys.forEach(
                key -> encoded.add(Unicode.require(key, "a key").getBytes(StandardCharsets.UTF_8)));
        return encoded;
    }
}
