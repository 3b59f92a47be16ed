package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The answers to requests that the node itself has sent, in order.
final class OwnAnswers {
    /// Client ids up to this one belong to the node itself.
    static final long ID_MAX = Long.MIN_VALUE / 2;

    /// An answer.
    record Answer(long clientId, Outcome outcome) {}

    private final ArrayDeque<Answer> answers = new ArrayDeque<>();

    private final Map<Long, Consumer<Outcome>> callbacks = new HashMap<>();
    private long nextCallbackId = ID_MAX;

    /// A client id whose answer goes to a callback instead of the queue.
    long expect(Consumer<Outcome> callback) {
        callbacks.put(nextCallbackId, callback);
        return nextCallbackId--;
    }

    void add(long clientId, Outcome outcome) {
        Consumer<Outcome> callback = callbacks.remove(clientId);
        if (callback != null) {
            callback.accept(outcome);
        } else if (clientId != Requests.NODE_ITSELF) {
            answers.add(new Answer(clientId, outcome));
        }
    }

    /// The next answer; null if there is none.
    @Nullable Answer take() {
        return answers.poll();
    }

    boolean isEmpty() {
        return answers.isEmpty();
    }
}
