package dev.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.client.core.CallEnd;
import dev.quorate.client.core.ClientCommand;
import dev.quorate.client.core.ClientCore;
import dev.quorate.client.core.RetriedCall;
import dev.quorate.client.resp.RespValue;
import dev.quorate.client.socket.ClientDriver;
import dev.quorate.message.JsonSurrogates;
import dev.quorate.message.Refusal;
import dev.quorate.message.UnknownOutcomeException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns the calls of the core into futures, replies and exceptions. Immutable.
///
/// @param codecs gives the codec at its first use, because locks need none
record ClientCalls(ClientDriver driver, Supplier<MessageCodec> codecs, Duration deadline) {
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
        return new ClientCalls(driver, codecs, other);
    }

    /// Refuses a text that UTF-8 would turn into another one.
    static String requireText(String text) {
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("a name, key or value has half of a surrogate pair");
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
            throw new IllegalStateException(
                    "the message was executed, but " + undecodable.getMessage(), undecodable);
        }
    }

    /// Sends a command, and waits for its reply.
    RespValue call(ClientCommand command) {
        CompletableFuture<CallEnd> end = new CompletableFuture<>();
        RetriedCall call =
                driver.get(core -> core.call(command, deadline.toNanos(), end::complete));
        try {
            return valueOf(end.get());
        } catch (InterruptedException interrupt) {
            driver.run(core -> call.cancel());
            Thread.currentThread().interrupt();
            throw new UnknownOutcomeException(
                    "the thread was interrupted before the reply; a write may still be applied");
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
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
        CompletableFuture<CallEnd> end = new CompletableFuture<>();
        CompletableFuture<R> result =
                end.thenApplyAsync(one -> decoder.apply(valueOf(one)), driver.callbacks());
        RetriedCall call = driver.get(core -> core.call(built, deadline.toNanos(), end::complete));
        var unused =
                result.whenComplete((value, failure) -> {
                    if (result.isCancelled()) {
                        driver.run(core -> call.cancel());
                    }
                });
        return result;
    }

    private RespValue valueOf(CallEnd end) {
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
        public <T> Optional<T> reason(Class<T> type) {
            return encoded.as(type);
        }
    }
}
