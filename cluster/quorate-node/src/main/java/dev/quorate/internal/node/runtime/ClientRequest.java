package dev.quorate.internal.node.runtime;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Outcome.Unknown;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.node.WriteTimes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's request to the core, with the future for its outcome.
///
/// @param input an input that the core answers with this `requestId`
/// @param callbacks completes `reply`, and so runs the caller's code
/// @param sinceNanos when it was called
/// @param times receives the times of a write before `reply` completes; null for none
public record ClientRequest(
        long requestId,
        NodeInput input,
        CompletableFuture<Outcome> reply,
        Executor callbacks,
        long sinceNanos,
        @Nullable Consumer<WriteTimes> times) {
    private static final int OVERHEAD_BYTES = 64;

    /// Approximate memory while the request is queued, in bytes.
    int bytes() {
        return OVERHEAD_BYTES
                + switch (input) {
                    case NodeInput.Write write -> write.command().length();
                    case NodeInput.SessionWrite write -> write.payload().length();
                    case NodeInput.Read read -> read.query().length();
                    default -> 0;
                };
    }

    /// Completes the future with the outcome.
    public void answer(Outcome outcome) {
        callbacks.execute(() -> reply.complete(outcome));
    }

    /// Rejects a request that the core has not received.
    void refuse(String sentence) {
        answer(new Rejected(Code.STOPPING, Retry.LATER, null, sentence));
    }

    /// Ends a request that the core received and will not answer. A read is rejected; a write may
    /// have been applied, so its outcome is unknown.
    void abandon(String sentence) {
        if (input instanceof NodeInput.Read) {
            refuse(sentence);
        } else {
            answer(new Unknown(sentence));
        }
    }
}
