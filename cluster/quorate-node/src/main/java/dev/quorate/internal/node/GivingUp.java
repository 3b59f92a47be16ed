package dev.quorate.internal.node;

import java.util.concurrent.CompletableFuture;

/// Propagates cancellation from a derived future to its source, which [CompletableFuture] does not
/// do.
public final class GivingUp {
    private GivingUp() {}

    /// Returns `answer`, a future derived from `asked`: cancelling it cancels both.
    public static <T> CompletableFuture<T> on(
            CompletableFuture<?> asked, CompletableFuture<T> answer) {
        var _ =
                answer.whenComplete((_, _) -> {
                    if (answer.isCancelled()) {
                        asked.cancel(false);
                    }
                });
        return answer;
    }

    /// Completes `answer` as `asked` completes; cancelling it cancels both.
    public static <T> void relay(CompletableFuture<T> asked, CompletableFuture<T> answer) {
        var _ = on(asked, answer);
        var _ =
                asked.whenComplete((value, failure) -> {
                    if (failure == null) {
                        answer.complete(value);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
    }
}
