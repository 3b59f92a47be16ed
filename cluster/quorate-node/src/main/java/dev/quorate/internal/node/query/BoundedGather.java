package dev.quorate.internal.node.query;

import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.node.ClusterView;
import dev.quorate.query.Gathered;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One attempt of a [BoundedOperation]. It blocks the caller's thread.
///
/// @param <Q> requests
/// @param <P> results
public final class BoundedGather<Q, P> {
    /// The general operation gets the rest of the time.
    private static final Duration LIMIT_MAX = Duration.ofSeconds(1);

    private static final int DEADLINE_DIVISOR = 4;

    /// A replica that is catching up would delay every query of its node.
    private static final long AVOIDED_NANOS = 5_000_000_000L;

    private final QueryHost host;
    private final QueryOptions options;
    private final BoundedOperation<?, Q, P> operation;
    private final Q request;
    private final Duration limit;

    /// Prepares it.
    public BoundedGather(
            QueryHost host, QueryOptions options, BoundedOperation<?, Q, P> operation, Q request) {
        this.host = host;
        this.options = options;
        this.operation = operation;
        this.request = request;
        Duration deadline = options.deadline;
        limit =
                deadline == null
                        ? LIMIT_MAX
                        : Duration.ofNanos(
                                Math.clamp(
                                        deadline.toNanos() / DEADLINE_DIVISOR,
                                        1,
                                        LIMIT_MAX.toNanos()));
    }

    /// The result, whose receipt is reported; empty if the general operation must run.
    ///
    /// @throws QueryFailure if the thread is interrupted
    public Optional<Gathered.Complete<P>> run() {
        ClusterView view = host.view();
        ClusterView.Group group = groupIn(view);
        if (options.snapshot != null || (group == null && operation.needsOneGroup())) {
            return Optional.empty();
        }
        if (group != null
                && group.replicas().contains(view.self())
                && host.scheduler().nanos() - host.directFromNanos >= 0) {
            switch (readDirectly(group.id())) {
                case DirectRead.Read<P>(Gathered.Complete<P> result, boolean isSettled) -> {
                    if (isSettled || !needsOneMoment()) {
                        host.count(QueryHost.Event.QUERY, 1);
                        options.receipts.accept(result.receipt());
                        return Optional.of(result);
                    }
                }
                case DirectRead.Exceeded<P> _, DirectRead.Behind<P> _ -> {
                    return Optional.empty();
                }
                case DirectRead.Unanswered<P> _ -> {
                    host.directFromNanos = host.scheduler().nanos() + AVOIDED_NANOS;
                    return Optional.empty();
                }
            }
        }
        return ClusterFeature.SMALL_QUERIES.isIn(host.metadata().version())
                ? scatter()
                : Optional.empty();
    }

    /// With views, each query after a burst of writes would derive all their entries again (rule
    /// P2).
    private DirectRead.Ending<P> readDirectly(GroupId group) {
        long endNanos = host.scheduler().nanos() + limit.toNanos();
        DirectRead.Ending<P> ending;
        do {
            ending = new DirectRead<>(host, options, operation, request).run(group, limit);
        } while (ending instanceof DirectRead.Behind && host.scheduler().nanos() - endNanos < 0);
        return ending;
    }

    private boolean needsOneMoment() {
        return options.consistency != QueryOptions.Consistency.EACH_VSHARD;
    }

    /// The result of looking for the one group of all vShards.
    record OnlyGroup(ClusterView view, ClusterView.@Nullable Group group) {}

    @SuppressWarnings("ReferenceEquality") // comparing views would cost more than the search
    private ClusterView.@Nullable Group groupIn(ClusterView view) {
        if (!options.vshards.equals(VShardSet.ALL)) {
            return onlyGroupIn(view);
        }
        OnlyGroup known = host.onlyGroup;
        if (known == null || known.view() != view) {
            known = new OnlyGroup(view, onlyGroupIn(view));
            host.onlyGroup = known;
        }
        return known.group();
    }

    /// Null unless one group has all vShards of the query.
    private ClusterView.@Nullable Group onlyGroupIn(ClusterView view) {
        List<GroupId> owners = view.groupOfVShard();
        if (owners.isEmpty()) {
            return null;
        }
        BitSet asked = options.vshards.toBitSet();
        GroupId first = owners.get(asked.nextSetBit(0));
        for (int at = asked.nextSetBit(0); at >= 0; at = asked.nextSetBit(at + 1)) {
            if (owners.get(at).value() != first.value()) {
                return null;
            }
        }
        return view.group(first);
    }

    private Optional<Gathered.Complete<P>> scatter() {
        try (RunningQuery query =
                host.begin(
                        operation.general().name(),
                        options.with(own -> own.divides = false),
                        host.scheduler().nanos() + limit.toNanos())) {
            QueryRequest.Named named = query.named(operation, request);
            RunningQuery.Scattered read =
                    needsOneMoment()
                            ? new ValidatedOpen(query).gather(named)
                            : query.await(query.scatter(named));
            if (read == null
                    || !read.missing().isEmpty()
                    || (operation.needsOneGroup() && read.receipt().parts().size() > 1)) {
                return Optional.empty();
            }
            P value =
                    RunningQuery.combine(
                                    read.answers(),
                                    operation,
                                    (left, right) -> operation.combine(request, left, right))
                            .orElseThrow();
            return Optional.of(
                    new Gathered.Complete<>(
                            value, query.report(read.receipt(), /* tookLocks= */ false)));
        } catch (QueryFailure _) {
            return Optional.empty();
        }
    }
}
