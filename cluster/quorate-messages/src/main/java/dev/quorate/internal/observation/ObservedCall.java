package dev.quorate.internal.observation;

import dev.quorate.message.Refusal;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One observation of Micrometer. Its tags are names from the program, and never keys. Thread-safe.
public final class ObservedCall {
    /// For a registry without handlers.
    public static final ObservedCall NONE = new ObservedCall(Observation.NOOP, "");

    private final Observation observation;
    private final String trace;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    /// What is observed. The name of the observation is `quorate.` and this one in lower case.
    public enum Work {
        CALL(Kind.CLIENT),
        SEND(Kind.PRODUCER),
        HANDLER(Kind.SERVER),
        PROCEDURE(Kind.SERVER),
        DELIVERY(Kind.CONSUMER),
        TASK(Kind.CONSUMER),
        TRANSACTION(null),
        QUERY(null);

        /// Null if it neither sends nor receives a context.
        private final @Nullable Kind role;

        Work(@Nullable Kind role) {
            this.role = role;
        }

        /// Its name in lower case.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private ObservedCall(Observation observation, String trace) {
        this.observation = observation;
        this.trace = trace;
    }

    /// Starts one.
    ///
    /// @param type of the entity; empty for none
    /// @param received the [TraceText] of its parent; if that is empty, the thread has the parent
    public static ObservedCall begin(
            ObservationRegistry registry, Work work, String type, String message, String received) {
        if (registry.isNoop()) {
            return NONE;
        }

        Map<String, String> sent = new HashMap<>();
        Observation started =
                Observation.createNotStarted(
                                "quorate." + work.label(),
                                () -> contextOf(work.role, received, sent),
                                registry)
                        .contextualName(work.label() + " " + (type + " " + message).strip())
                        .lowCardinalityKeyValue("type", type.isEmpty() ? "none" : type)
                        .lowCardinalityKeyValue("message", message)
                        .start();
        return new ObservedCall(started, TraceText.of(sent));
    }

    private static Observation.Context contextOf(
            @Nullable Kind role, String received, Map<String, String> sent) {
        if (role == Kind.CLIENT || role == Kind.PRODUCER) {
            SenderContext<Map<String, String>> sender =
                    new SenderContext<>((_, name, value) -> sent.put(name, value), role);
            sender.setCarrier(sent);
            return sender;
        }
        if (role == null || received.isEmpty()) {
            return new Observation.Context();
        }
        ReceiverContext<Map<String, String>> receiver = new ReceiverContext<>(Map::get, role);
        receiver.setCarrier(TraceText.headersOf(received));
        return receiver;
    }

    /// The [TraceText] that a call or a sent item carries; empty without a tracer.
    public String trace() {
        return trace;
    }

    /// Runs code as a part of this observation. A tracer adds its ids to the thread's log lines.
    public <T extends @Nullable Object> T inScope(Supplier<T> code) {
        if (observation.isNoop()) {
            return code.get();
        }
        try (Observation.Scope _ = observation.openScope()) {
            return code.get();
        }
    }

    /// Like [#inScope], for code with checked exceptions.
    public <T extends @Nullable Object> T callInScope(Callable<T> code) throws Exception {
        try (Observation.Scope _ = observation.isNoop() ? null : observation.openScope()) {
            return code.call();
        }
    }

    /// Runs code, and ends with its outcome.
    public <T extends @Nullable Object> T endAfter(Supplier<T> code) {
        try {
            T result = code.get();
            end(null);
            return result;
        } catch (Throwable failure) {
            end(failure);
            throw failure;
        }
    }

    /// Starts work, and ends with the outcome of its future.
    public <T extends @Nullable Object> CompletableFuture<T> endWith(
            Supplier<CompletableFuture<T>> start) {
        try {
            CompletableFuture<T> result = start.get();
            if (!observation.isNoop()) {
                var _ = result.whenComplete((_, failure) -> end(failure));
            }
            return result;
        } catch (Throwable failure) {
            end(failure);
            throw failure;
        }
    }

    /// Ends it, unless it has ended.
    ///
    /// @param thrown null after a success
    public void end(@Nullable Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        switch (cause) {
            case null -> endAs("ok");
            case Refusal _ -> endAs("refused");
            default -> stop("failed", cause);
        }
    }

    /// Ends it with an outcome that is no error, unless it has ended.
    public void endAs(String outcome) {
        stop(outcome, null);
    }

    private void stop(String outcome, @Nullable Throwable error) {
        if (!observation.isNoop() && hasEnded.compareAndSet(false, true)) {
            Optional.ofNullable(error).ifPresent(observation::error);
            observation.lowCardinalityKeyValue("outcome", outcome).stop();
        }
    }
}
