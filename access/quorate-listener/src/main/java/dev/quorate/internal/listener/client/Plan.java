package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.resp.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Way to execute a request.
public sealed interface Plan {
    /// The answer is known.
    record Answer(Reply reply) implements Plan {}

    /// The answer is known, and the connection is closed after it.
    record FinalAnswer(Reply reply) implements Plan {}

    /// A query of several shards, which runs while no other request of the connection is in flight.
    ///
    /// @param answerBytes largest size of the answer, in bytes
    /// @param isRead whether to cancel it if the client disconnects
    record Exclusive(Supplier<CompletableFuture<Reply>> action, long answerBytes, boolean isRead)
            implements Plan {}

    /// A request of `Q.TAG`, which runs beside the others, and is answered by a push.
    ///
    /// @param plan a command `Q.*`, or an [Answer]
    record Tagged(long tag, Plan plan) implements Plan {}

    /// A command that is executed outside this package: one of `Q.*`, or of the store.
    non-sealed interface Delegated extends Plan {}

    /// Upper bound of the answer's size, in bytes, unless it is [Reply.TooLarge].
    ///
    /// @param valueBytesMax size of the largest value in a small answer
    default long answerBytesMax(long valueBytesMax) {
        return switch (this) {
            case Answer(Reply reply) -> Reply.sizeBytes(reply);
            case FinalAnswer(Reply reply) -> Reply.sizeBytes(reply);
            case Exclusive(_, long answerBytes, _) -> answerBytes;
            case Tagged(_, Plan plan) -> plan.answerBytesMax(valueBytesMax);
            case Delegated _ -> valueBytesMax;
        };
    }

    /// Whether it can run with a [ReplyLimit], and so with less memory than its largest answer.
    default boolean acceptsReplyLimit() {
        return false;
    }
}
