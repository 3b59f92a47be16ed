package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.node.RejectedException;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of an application's body: confines its parameter to the body's thread and duration.
public final class BodyScope {
    private static final ScopedValue<BodyScope> CURRENT = ScopedValue.newInstance();

    private final Thread owner = Thread.currentThread();
    private final ClientNode.Versions versions;
    private volatile boolean hasEnded;
    private @Nullable RuntimeException abort;

    // what the body of a transaction has locked for writing
    private SlotSet declared = SlotSet.NONE;
    private final List<String> keys = new ArrayList<>();

    public BodyScope(ClientNode.Versions versions) {
        this.versions = versions;
    }

    /// An inner call would wait for the locks of the outer one.
    public static void requireOutside() {
        HandlerScope.requireOutside();
        if (CURRENT.isBound()) {
            throw new IllegalStateException(
                    "transactions and snapshots cannot be nested: use the parameter of the outer"
                            + " body");
        }
    }

    /// Refuses a query within a transaction that has locked a key in one of its vShards. The query
    /// would wait for that transaction, and all later queries with it.
    public static void requireUnlocked(VShardSet queried) {
        if (CURRENT.isBound() && CURRENT.get().hasLocked(queried.slots())) {
            throw new IllegalStateException(
                    "a query cannot run inside a transaction, because it would wait for that"
                        + " transaction's locks: run it before the transaction, and check what it"
                        + " has found with ask or read in the body");
        }
    }

    private boolean hasLocked(SlotSet slots) {
        return slots.intersects(declared)
                || keys.stream()
                        .anyMatch(key ->
                                slots.contains(KeySlot.of(key.getBytes(StandardCharsets.UTF_8))));
    }

    /// The body is that of a transaction with these slots.
    public void locks(SlotSet slots) {
        declared = slots;
    }

    /// The transaction uses a key, which it may not have declared.
    public void locks(String key) {
        keys.add(key);
    }

    public static RejectedException rejection(Outcome.Code code, String message) {
        return new RejectedException(
                new Outcome.Rejected(
                        code,
                        code == Outcome.Code.REFUSED ? Outcome.Retry.NEVER : Outcome.Retry.LATER,
                        /* leader= */ null,
                        message));
    }

    public static RejectedException refusal(CommandRefused refused) {
        return rejection(Outcome.Code.REFUSED, String.valueOf(refused.getMessage()));
    }

    /// The value in an encoded [ServiceAnswer]; throws a refusal.
    public static Bytes valueOf(Bytes answer) {
        return switch (ServiceAnswer.decode(answer)) {
            case ServiceAnswer.Value(Bytes encoded) -> encoded;
            case ServiceAnswer.Refused(String message) ->
                    throw rejection(Outcome.Code.REFUSED, message);
        };
    }

    public <R extends @Nullable Object> R run(Supplier<R> body) {
        R result;
        try {
            result = ScopedValue.where(CURRENT, this).call(body::get);
        } catch (CommandRefused refused) {
            throwIfAborted();
            throw refusal(refused);
        } catch (Throwable failure) {
            throwIfAborted();
            throw failure;
        } finally {
            hasEnded = true;
        }
        throwIfAborted();
        return result;
    }

    /// Makes the run end with this exception, even if the body catches it.
    public RuntimeException abort(RuntimeException cause) {
        abort = cause;
        return cause;
    }

    private void throwIfAborted() {
        if (abort != null) {
            throw abort;
        }
    }

    public void requireInside() {
        if (hasEnded) {
            throw new IllegalStateException(
                    "the body has returned: a transaction or snapshot cannot be used after it");
        }
        if (!owner.equals(Thread.currentThread())) {
            throw new IllegalStateException(
                    "only the thread of its body may use a transaction or snapshot");
        }
        throwIfAborted();
    }

    public void requireActive(Service<?, ?, ?> service, int version, boolean isWrite) {
        requireActive(service.name(), version, isWrite);
    }

    public void requireActive(String name, int version, boolean isWrite) {
        if (!versions.isActive(name, version, isWrite)) {
            throw abort(new InactiveVersion(name, version, isWrite));
        }
    }
}
