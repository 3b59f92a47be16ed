package dev.quorate.kv.route;

import dev.quorate.listener.resp.Reply;
import dev.quorate.node.GivingUp;
import dev.quorate.types.Limits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Collects the answers to the parts of a request.
///
/// A part of a read starts only when its answer fits into memory together with those that have
/// arrived or are under way. Owned by the connection's event loop.
public final class PartialAnswers {
    /// Most memory for the answers to all parts, in bytes.
    private static final long BYTES_MAX = Limits.SMALL_ANSWER_BYTES_MAX;

    private static final Reply TOO_LARGE =
            new Reply.Failure("ERR reply exceeds " + BYTES_MAX + " bytes");

    private final ShardPlan.Split plan;
    private final long valueBytesMax;
    private final List<Reply> replies;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private int missing;
    private int underWay;

    /// Size of the answers that have arrived, and the most of those under way.
    private long bytes;

    private long answeredBytes;

    private record Waiting(
            long bytesMax,
            Supplier<CompletableFuture<Reply>> action,
            CompletableFuture<Reply> answer) {}

    /// @param valueBytesMax size of the largest allowed value
    public PartialAnswers(ShardPlan.Split plan, long valueBytesMax) {
        this.plan = plan;
        this.valueBytesMax = valueBytesMax;
        this.missing = plan.parts().size();
        this.replies = new ArrayList<>(Collections.nCopies(missing, Reply.NIL));
    }

    /// Executes a part now or later. [#ended] must be called afterwards.
    public CompletableFuture<Reply> start(int part, Supplier<CompletableFuture<Reply>> action) {
        long bytesMax = plan.parts().get(part).answerBytesMax(valueBytesMax);
        if (waiting.isEmpty() && fits(bytesMax)) {
            return begin(bytesMax, action);
        }
        CompletableFuture<Reply> answer = new CompletableFuture<>();
        waiting.add(new Waiting(bytesMax, action, answer));
        return answer;
    }

    private boolean fits(long bytesMax) {
        return underWay == 0 || bytes + bytesMax <= BYTES_MAX;
    }

    private CompletableFuture<Reply> begin(
            long bytesMax, Supplier<CompletableFuture<Reply>> action) {
        underWay++;
        bytes += bytesMax;
        // the other answers are not needed any more if they do not fit together
        return bytes - bytesMax > BYTES_MAX
                ? CompletableFuture.completedFuture(TOO_LARGE)
                : action.get();
    }

    /// A part was executed or refused: others may start. Follows [#answered] if there is an answer.
    public void ended(int part) {
        underWay--;
        bytes -= plan.parts().get(part).answerBytesMax(valueBytesMax);
        while (!waiting.isEmpty() && fits(waiting.getFirst().bytesMax())) {
            Waiting next = waiting.removeFirst();
            CompletableFuture<Reply> asked = begin(next.bytesMax(), next.action());
            var _ = GivingUp.on(asked, next.answer());
            var _ =
                    asked.whenComplete((reply, failure) -> {
                        if (failure == null) {
                            next.answer().complete(reply);
                        } else {
                            next.answer().completeExceptionally(failure);
                        }
                    });
        }
    }

    /// Whether there are several parts.
    public boolean isDivided() {
        return replies.size() > 1;
    }

    /// Sets the final answer of a part.
    public void answered(int part, Reply answer) {
        long size = Reply.sizeBytes(answer);
        bytes += size;
        answeredBytes += size;
        replies.set(part, answer);
        missing--;
    }

    /// The answer to the whole request; null while parts are missing.
    ///
    /// If some writes were executed and others not, the error is `UNKNOWN`, so that no client
    /// repeats the request (rule R21).
    public @Nullable Reply whole() {
        if (missing > 0) {
            return null;
        }
        List<Reply.AnyError> failures =
                replies.stream()
                        .filter(Reply.AnyError.class::isInstance)
                        .map(Reply.AnyError.class::cast)
                        .toList();
        if (failures.isEmpty()) {
            return answeredBytes > BYTES_MAX && isDivided()
                    ? TOO_LARGE
                    : plan.join().apply(replies);
        }
        boolean writes = plan.parts().getFirst() instanceof ShardPlan.Write;
        if (!writes || failures.size() == replies.size()) {
            return failures.stream()
                    .filter(failure -> Reply.Unserved.Cause.UNKNOWN.explains(failure))
                    .findFirst()
                    .orElse(failures.getFirst());
        }
        return Reply.Unserved.unknown(
                "%d of %d parts of this command failed, the others were executed: %s"
                        .formatted(failures.size(), replies.size(), failures.getFirst().text()));
    }
}
