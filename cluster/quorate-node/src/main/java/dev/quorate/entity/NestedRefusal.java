package dev.quorate.entity;

import dev.quorate.message.Refusal;
import java.util.Optional;

/// What [Entity#onRefused] gets if a task has not refused by itself: it has called the cluster, and
/// has not caught the refusal of that call.
public final class NestedRefusal extends Refusal {
    private static final long serialVersionUID = 1L;

    private final Refusal ofCall;

    /// Wraps the refusal of a call, and keeps its reason.
    public NestedRefusal(Refusal ofCall) {
        super(String.valueOf(ofCall.getMessage()));
        this.ofCall = ofCall;
    }

    /// The refusal as the task has got it.
    public Refusal ofCall() {
        return ofCall;
    }

    @Override
    public <T> Optional<T> reason(Class<T> type) {
        return ofCall.reason(type);
    }
}
