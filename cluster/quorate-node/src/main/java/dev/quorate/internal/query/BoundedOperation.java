package dev.quorate.internal.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.views.GroupState;
import dev.quorate.internal.views.LaneViews;
import dev.quorate.query.Budget;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.QueryFailure;
import dev.quorate.service.Codec;
import dev.quorate.types.VShardSet;
import java.util.Optional;

/// A gather that runs on the lanes of its groups, like a read, or not at all (rule P3). For it,
/// `Queries.gatherPartial` is an attempt: unless the result is complete, the caller asks again with
/// the general operation, which also reports any failure.
///
/// @param needsOneGroup whether its results cannot be combined
/// @param <V> the views
/// @param <Q> requests
/// @param <P> results
public record BoundedOperation<V, Q, P>(GatherOperation<V, Q, P> general, boolean needsOneGroup)
        implements GatherOperation<GroupState, Q, P> {
    private static final Outcome.Rejected BEHIND =
            QueryFailure.permanent(
                            Outcome.Code.REFUSED,
                            "the query has found too many recent writes for one turn")
                    .outcome();

    /// For any number of groups.
    public BoundedOperation(GatherOperation<V, Q, P> general) {
        this(general, /* needsOneGroup= */ false);
    }

    /// Ends an attempt that needs a view and a query thread.
    public static QueryFailure exceeded() {
        return QueryFailure.permanent(
                Outcome.Code.REFUSED, "the query is too long for the lane of its group");
    }

    /// Ends an attempt that has used its turn to catch up with recent writes. The next one
    /// continues.
    public static QueryFailure behind() {
        return new QueryFailure(BEHIND);
    }

    /// Whether a failure is that of [#behind].
    public static boolean isBehind(RuntimeException failure) {
        return failure instanceof QueryFailure own && own.outcome().equals(BEHIND);
    }

    @Override
    public String name() {
        return general.name() + ".bounded";
    }

    @Override
    public Codec<Q> requests() {
        return general.requests();
    }

    @Override
    public Codec<P> results() {
        return general.results();
    }

    @Override
    public Class<GroupState> viewType() {
        return GroupState.class;
    }

    @Override
    public P run(GroupState state, VShardSet vshards, Q request, Budget budget) {
        if (!(state.machine() instanceof LaneViews machine)) {
            throw exceeded();
        }
        return machine.readOnLane(view ->
                        read(view, vshards, request, budget)
                                .orElseThrow(BoundedOperation::exceeded))
                .orElseThrow(BoundedOperation::exceeded);
    }

    private Optional<P> read(Object view, VShardSet vshards, Q request, Budget budget) {
        try {
            return general.viewType().isInstance(view)
                    ? Optional.of(
                            general.run(general.viewType().cast(view), vshards, request, budget))
                    : Optional.empty();
        } catch (RuntimeException failure) {
            if (isBehind(failure)) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    @Override
    public P combine(Q request, P left, P right) {
        return general.combine(request, left, right);
    }
}
