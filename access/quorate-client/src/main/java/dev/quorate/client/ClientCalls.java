package dev.quorate.client;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.ClientCore;
import dev.quorate.internal.client.core.RetriedCall;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.internal.client.socket.ClientDriver;
import dev.quorate.internal.mapping.JsonSurrogates;
import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.message.FailedWriteException;
import dev.quorate.message.Message;
import dev.quorate.message.Refusal;
import dev.quorate.message.UnknownOutcomeException;
import dev.quorate.message.UnreadableReplyException;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns the calls of the core into futures, replies and exceptions. Immutable.
///
/// @param codecs gives the codec at its first use, because locks need none
record ClientCalls(
        ClientDriver driver,
        Supplier<MessageCodec> codecs,
        Duration deadline,
        ObservationRegistry observations) {
    ClientCalls {
        requireDeadline(deadline);
    }

    static void requireDeadline(Duration deadline) {
        if (deadline.toMillis() < 1 || deadline.compareTo(ClientCore.DEADLINE_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a deadline is between a millisecond and 4 minutes, not " + deadline);
        }
    }

    ClientCalls within(Duration other) {
        return new ClientCalls(driver, codecs, other, observations);
    }

    /// These calls for a service, whose commands may have untyped parts.
    ClientCalls forService() {
        return new ClientCalls(
                driver,
                () ->
                        codecs.get() instanceof DefaultCodec own
                                ? own.allowingUntyped()
                                : codecs.get(),
                deadline,
                observations);
    }

    /// The type of a message's reply.
    ///
    /// @throws IllegalArgumentException if the codec could not read it
    Type replyTypeOf(Message<?> message) {
        return decodable(NamedJson.replyTypeOf(message.getClass()));
    }

    /// Returns a type that the codec can read.
    Type decodable(Type reply) {
        codecs.get().requireDecodable(reply);
        return reply;
    }

    /// Refuses a text that UTF-8 would turn into another one.
    static String requireText(String text) {
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException(
                        "a name, key or value has half of a surrogate pair");
            }
            at += Character.charCount(point);
        }
        return text;
    }

    /// The name of a message's class, and its JSON.
    String[] encode(@Nullable Object message) {
        Class<?> type =
                message instanceof Enum<?> constant
                        ? constant.getDeclaringClass()
                        : message == null ? null : message.getClass();
        return new String[] {
            type == null ? "" : type.getSimpleName(),
            JsonSurrogates.escape(codecs.get().encode(message))
        };
    }

    /// Decodes the reply of a message that was executed.
    @SuppressWarnings({
        "unchecked",
        "TypeParameterUnusedInFormals",
        "NullAway"
    }) // the callers' signatures ensure the type
    <R extends @Nullable Object> R decode(RespValue json, Type type) {
        try {
            return (R) codecs.get().decode(json.text(), type);
        } catch (IllegalArgumentException undecodable) {
            throw new UnreadableReplyException(undecodable);
        }
    }

    /// Sends a command, and waits for its reply.
    RespValue call(ClientCommand command) {
        ObservedCall observed = command.observe(observations);
        return observed.endAfter(() -> send(command.traced(observed)));
    }

    private RespValue send(ClientCommand command) {
        CompletableFuture<CallEnd> end = new CompletableFuture<>();
        RetriedCall call =
                driver.get(core -> core.call(command, deadline.toNanos(), end::complete));
        return valueOf(command, await(end, () -> driver.run(_ -> call.cancel())));
    }

    /// Starts an operation of the core, and waits for its reply.
    ///
    /// @param start gets the receiver of its end, and returns what an interrupt does
    RespValue run(BiFunction<ClientCore, Consumer<CallEnd>, Runnable> start) {
        CompletableFuture<CallEnd> end = new CompletableFuture<>();
        Runnable cancel = driver.get(core -> start.apply(core, end::complete));
        return valueOf(await(end, () -> driver.run(_ -> cancel.run())));
    }

    /// Waits for a future that fails only with a [CallRejectedException].
    static <T> T await(CompletableFuture<T> result, Runnable onInterrupt) {
        try {
            return result.get();
        } catch (InterruptedException interrupt) {
            onInterrupt.run();
            Thread.currentThread().interrupt();
            throw new UnknownOutcomeException(
                    "the thread was interrupted before the reply; a write may still be applied");
        } catch (ExecutionException failure) {
            throw (CallRejectedException)
                    Objects.requireNonNull(failure.getCause()).fillInStackTrace();
        }
    }

    /// Waits for a release within the deadline. After that it goes on in the background.
    void awaitRelease(CompletableFuture<Void> released) {
        try {
            released.get(deadline.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException _) {
            // it ends with the session at the latest
        }
    }

    /// Sends a command. The future completes on a thread that may block.
    <R extends @Nullable Object> CompletableFuture<R> callAsync(
            Supplier<ClientCommand> command, Function<RespValue, R> decoder) {
        ClientCommand built;
        try {
            built = command.get();
        } catch (RuntimeException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
        ObservedCall observed = built.observe(observations);
        return observed.endWith(() -> sendAsync(built.traced(observed), decoder));
    }

    private <R extends @Nullable Object> CompletableFuture<R> sendAsync(
            ClientCommand built, Function<RespValue, R> decoder) {
        CompletableFuture<CallEnd> end = new CompletableFuture<>();
        CompletableFuture<R> result =
                end.thenApplyAsync(one -> decoder.apply(valueOf(built, one)), driver.callbacks());
        RetriedCall call = driver.get(core -> core.call(built, deadline.toNanos(), end::complete));
        var _ =
                result.whenComplete((_, failure) -> {
                    if (failure != null && !end.isDone()) { // cancelled, or a timeout of the caller

                        driver.run(_ -> call.cancel());
                    }
                });
        return result;
    }

    private RespValue valueOf(ClientCommand command, CallEnd end) {
        if (command.isWrite()
                && end instanceof CallEnd.Replied reply
                && reply.value() instanceof RespValue.Failure failure
                && failure.code().equals("FAILED")) {
            String[] kindAndCause = failure.message().split(" ", 2);
            if (kindAndCause[0].equals("SERVICE_FAILED")) {
                throw new FailedWriteException(kindAndCause[1], null);
            }
        }
        return valueOf(end);
    }

    /// The reply, or else its exception.
    RespValue valueOf(CallEnd end) {
        if (end instanceof CallEnd.InDoubt doubt) {
            throw new UnknownOutcomeException(doubt.sentence());
        }
        if (end instanceof CallEnd.NotApplied refusal) {
            throw new CallRejectedException(refusal.code(), refusal.sentence());
        }
        RespValue value = ((CallEnd.Replied) end).value();
        if (!(value instanceof RespValue.Failure failure)) {
            return value;
        }
        if (!failure.code().equals("REFUSED")) {
            throw new CallRejectedException(failure.code(), failure.message());
        }
        String[] parts = failure.message().split(" ", 2);
        throw new ClientRefusal(new NamedJson(parts[0], parts[1], codecs.get()));
    }

    private static final class ClientRefusal extends Refusal {
        private static final long serialVersionUID = 1L;

        private final transient NamedJson encoded;

        ClientRefusal(NamedJson encoded) {
            super(encoded.as(String.class).orElse(encoded.name() + " " + encoded.json()));
            this.encoded = encoded;
        }

        @Override
        public boolean isReplyToCall() {
            return true;
        }

        @Override
        public <T> Optional<T> reason(Class<T> type) {
            return encoded.as(type);
        }
    }
}
