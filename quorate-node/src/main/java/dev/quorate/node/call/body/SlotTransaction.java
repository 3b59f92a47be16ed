package dev.quorate.node.call.body;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityLimits;
import dev.quorate.node.GivingUp;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.node.call.ClientNode;
import dev.quorate.node.call.EntityHost;
import dev.quorate.session.SessionKey;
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

/// A transaction whose keys share a slot that this node leads. It is first tried as one effect, and
/// takes locks if that is rejected (rules E14 and E15, ADR 104).
///
/// @param key the first one
record SlotTransaction(
        ClientNode node, EntityHost.Leaders leaders, BodyProfile profile, String key) {
    /// An effect that is stale this often competes with locks, and should queue with them.
    private static final int RUNS_MAX = 2;

    /// Null if the transaction should take locks at once.
    static @Nullable SlotTransaction of(
            ClientNode node, BodyProfile profile, byte[] firstKey, SlotSet slots) {
        EntityHost host = node.entities();
        EntityHost.Leaders leaders = host == null ? null : host.leaders();
        if (leaders == null
                || slots.size() > 1
                || firstKey.length > EntityLimits.KEY_BYTES
                || !leaders.leads(slots.first())
                || !profile.isQuick(node.scheduler().nanos())) {
            return null;
        }
        String key = new String(firstKey, StandardCharsets.UTF_8);
        return Arrays.equals(firstKey, key.getBytes(StandardCharsets.UTF_8))
                ? new SlotTransaction(node, leaders, profile, key)
                : null;
    }

    /// @param id under which both paths keep the result; null for none
    /// @param outcomeOf turns the result of the committed run into the caller's
    /// @param underLocks gets the remaining time
    <R extends @Nullable Object> CompletableFuture<R> start(
            @Nullable SessionKey id,
            Function<KeyWorkspace, Bytes> body,
            Function<Bytes, CompletableFuture<R>> outcomeOf,
            Function<Duration, CompletableFuture<R>> underLocks,
            Duration deadline) {
        long endNanos = node.scheduler().nanos() + deadline.toNanos();
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<R> result = new CompletableFuture<>();
        CompletableFuture<Outcome> attempt =
                leaders.submit(
                        key,
                        id,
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
                                GivingUp.relay(underLocks.apply(node.until(endNanos)), result);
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

    private @Nullable Bytes run(Function<KeyWorkspace, Bytes> body, EntityHost.Copy copy) {
        long beganNanos = node.scheduler().nanos();
        if (!profile.begin(beganNanos)) {
            return null;
        }
        Bytes result = null;
        try {
            result = body.apply(new KeyWorkspace(copy));
            return result;
        } finally {
            profile.ended(beganNanos, node.scheduler().nanos(), /* isDiscarded= */ result == null);
            profile.ran(/* isShared= */ false);
        }
    }
}
