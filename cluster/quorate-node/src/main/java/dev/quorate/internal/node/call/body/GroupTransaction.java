package dev.quorate.internal.node.call.body;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A transaction whose declared keys lie in one group that this node leads. It is first tried as
/// one effect, and takes locks if that is rejected (rules G2 to G7, ADR 107).
///
/// @param key the first one
public record GroupTransaction(
        ClientNode node,
        EntityHost.Leaders leaders,
        BodyProfile profile,
        String key,
        SlotSet slots) {
    /// Each lock or move that gets between a run and its entry costs a run or two. Taking locks
    /// then would cost other transactions their runs, so only a long series of such runs does.
    private static final int RUNS_MAX = 8;

    /// Null if the transaction should take locks at once.
    public static @Nullable GroupTransaction of(
            ClientNode node, BodyProfile profile, byte[] firstKey, SlotSet slots) {
        EntityHost host = node.entities();
        EntityHost.Leaders leaders = host == null ? null : host.leaders();
        if (leaders == null
                || firstKey.length > EntityLimits.KEY_BYTES
                || !leaders.leads(slots)
                || !profile.isQuick(node.scheduler().nanos())) {
            return null;
        }
        String key = new String(firstKey, StandardCharsets.UTF_8);
        return Arrays.equals(firstKey, key.getBytes(StandardCharsets.UTF_8))
                ? new GroupTransaction(node, leaders, profile, key, slots)
                : null;
    }

    /// Starts it. The future may complete on the reactor, so nothing that depends on it may block.
    ///
    /// @param id under which both paths keep the result; null for none
    /// @param caller see [dev.quorate.internal.entity.wire.EntityRequest.Caller#id]
    /// @param outcomeOf turns the result of the committed run into the caller's
    /// @param underLocks gets the remaining time
    public <R extends @Nullable Object> CompletableFuture<R> start(
            @Nullable SessionKey id,
            long caller,
            Function<EntityHost.Copy, Bytes> body,
            Function<Bytes, CompletableFuture<R>> outcomeOf,
            Function<Duration, CompletableFuture<R>> underLocks,
            Duration deadline) {
        long endNanos = node.scheduler().nanos() + deadline.toNanos();
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<R> result = new CompletableFuture<>();
        CompletableFuture<Outcome> attempt =
                leaders.submit(
                        new EntityHost.EffectRequest(key, slots, id, caller),
                        copy -> runs.incrementAndGet() > RUNS_MAX ? null : run(body, copy),
                        deadline);
        Consumer<Outcome> next =
                outcome -> {
                    switch (outcome) {
                        case Outcome.Applied applied -> {
                            node.runner().committedAsEffect();
                            GivingUp.relay(outcomeOf.apply(applied.result()), result);
                        }
                        case Outcome.Unknown(String doubt) ->
                                result.completeExceptionally(new UnknownException(doubt));
                        case Outcome.Rejected late
                                when late.code() == Outcome.Code.TIMEOUT
                                        && node.scheduler().nanos() - endNanos >= 0 ->
                                result.completeExceptionally(new RejectedException(late));
                        case Outcome.Rejected _ ->
                                node.scheduler()
                                        .spawn(() -> takeLocks(underLocks, endNanos, result));
                    }
                };
        var _ =
                attempt.thenAccept(next)
                        .exceptionally(failure -> {
                            result.completeExceptionally(failure);
                            return null;
                        });
        return GivingUp.on(attempt, result);
    }

    private <R extends @Nullable Object> void takeLocks(
            Function<Duration, CompletableFuture<R>> underLocks,
            long endNanos,
            CompletableFuture<R> result) {
        try {
            GivingUp.relay(underLocks.apply(node.until(endNanos)), result);
        } catch (RuntimeException failure) {
            result.completeExceptionally(failure);
        }
    }

    private @Nullable Bytes run(Function<EntityHost.Copy, Bytes> body, EntityHost.Copy copy) {
        long beganNanos = node.scheduler().nanos();
        if (!profile.begin(beganNanos)) {
            return null;
        }
        Bytes result = null;
        try {
            result = body.apply(copy);
            return result;
        } finally {
            profile.ended(beganNanos, node.scheduler().nanos(), /* isDiscarded= */ result == null);
            profile.ran(/* isShared= */ false);
        }
    }
}
