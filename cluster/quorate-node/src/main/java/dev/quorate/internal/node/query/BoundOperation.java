package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.query.Precondition;
import dev.quorate.internal.views.GroupState;
import dev.quorate.query.Budget;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An operation with its request, which is decoded once, and the combined result of the groups that
/// it has read. Thread-safe.
final class BoundOperation<V, Q, P> {
    private final GatherOperation<V, Q, P> operation;
    private final Bytes encodedRequest;
    private @Nullable Q request;
    private @Nullable P combined;

    BoundOperation(GatherOperation<V, Q, P> operation, Bytes encodedRequest) {
        this.operation = operation;
        this.encodedRequest = encodedRequest;
    }

    /// A view as the type that a function reads.
    static <V> V cast(Object view, Class<V> type) {
        if (!type.isInstance(view)) {
            throw QueryFailure.permanent(
                    Outcome.Code.INVALID,
                    "the function reads a %s, but the state machine offers a %s"
                            .formatted(type.getName(), view.getClass().getName()));
        }
        return type.cast(view);
    }

    boolean isPrecondition() {
        return operation instanceof Precondition;
    }

    boolean isBounded() {
        return operation instanceof BoundedOperation;
    }

    boolean needsMachine() {
        return operation.viewType() == GroupState.class;
    }

    /// Reads one group.
    ///
    /// @return adds the group's result to the others
    Runnable run(Object view, VShardSet mask, Budget budget) {
        P result = operation.run(cast(view, operation.viewType()), mask, request(), budget);
        return () -> add(Objects.requireNonNull(result, "the operation has returned null"));
    }

    private synchronized Q request() {
        if (request == null) {
            request = operation.requests().decode(encodedRequest);
        }
        return request;
    }

    private synchronized void add(P result) {
        combined = combined == null ? result : operation.combine(request(), combined, result);
    }

    /// Takes the encoded result; empty if no group was read.
    synchronized Bytes finish() {
        P result = combined;
        combined = null;
        return result == null ? Bytes.EMPTY : operation.results().encode(result);
    }
}
