package dev.quorate.internal.gather;

import dev.quorate.api.Outcome;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Gets each vShard of a query served exactly once: sends one request per node, accepts or drops
/// the answers, and routes the remaining vShards again until the deadline (rules Q2, Q3, Q8, Q11).
/// One thread owns it.
public final class Gathering {
    private static final long PAUSE_NANOS_MIN = 2_000_000;
    private static final long PAUSE_NANOS_MAX = 200_000_000;

    /// A smaller part of a group is not worth a view of its own.
    public static final int PART_VSHARDS_MIN = 64;

    private static final Outcome.Rejected MOVING =
            QueryFailure.temporary(
                            Outcome.Code.CHANGE_UNDER_WAY, "they are moving to another group")
                    .outcome();
    private static final Outcome.Rejected LATE =
            QueryFailure.temporary(
                            Outcome.Code.TIMEOUT, "no replica has answered within the deadline")
                    .outcome();

    /// Where the vShards are, as far as this node has seen.
    public interface Routes {
        /// The group of each vShard; empty before the node has loaded them.
        List<GroupId> owners();

        /// The nodes of a group's replicas, the preferred one first.
        List<NodeId> replicas(GroupId group);

        /// The replicas among which the group's vShards are first divided, each as often as it has
        /// threads (rule G11). Empty to ask the preferred one for all.
        default List<NodeId> readers(GroupId group) {
            return List.of();
        }
    }

    /// What happens to the query.
    public sealed interface Input {
        /// It begins, or [Gathering#wakeAtNanos] may have passed.
        record Wakeup() implements Input {}

        /// A node has answered.
        ///
        /// @param refused the causes for groups that it has not served
        record Answered(
                int request, List<Receipt.Part> served, Map<GroupId, Outcome.Rejected> refused)
                implements Input {}

        /// A request has failed as a whole.
        record Failed(int request, Outcome.Rejected cause) implements Input {}
    }

    /// What the query asks of its node.
    public sealed interface Effect {
        /// Sends a request.
        record Ask(int request, NodeId node, SortedMap<GroupId, VShardSet> groups)
                implements Effect {}

        /// The answer to a request is part of the result.
        record Accept(int request) implements Effect {}

        /// A request and its answer are not needed.
        record Drop(int request) implements Effect {}

        /// The query has ended.
        ///
        /// @param missing empty if it is complete
        record Done(Receipt receipt, Map<Outcome.Rejected, VShardSet> missing) implements Effect {}

        /// The query has ended with an error that no other replica would avoid.
        record Aborted(Outcome.Rejected cause) implements Effect {}
    }

    /// The attempts to read one group.
    private static final class Attempts {
        final Set<NodeId> tried = new TreeSet<>();
        final Set<NodeId> unsupported = new TreeSet<>();
        Outcome.Rejected cause = LATE;
        long pauseNanos = PAUSE_NANOS_MIN;
        long notBeforeNanos;
    }

    private final OutstandingShards outstanding;
    private final Routes routes;
    private final HedgePolicy hedges;
    private final long deadlineNanos;
    private final Map<Integer, Effect.Ask> inFlight = new TreeMap<>();
    private final Map<GroupId, Attempts> attempts = new HashMap<>();
    private final List<Receipt.Part> served = new ArrayList<>();
    private final List<Effect> effects = new ArrayList<>();
    private long hedgeAtNanos;
    private long wakeAtNanos;
    private long nowNanos;
    private int requests;
    private int retries;
    private int hedged;
    private boolean isDone;

    /// Creates a query; its first input is a [Input.Wakeup].
    ///
    /// @param hedgeAtNanos when slow requests are hedged; the deadline for never
    public Gathering(
            VShardSet wanted,
            Routes routes,
            HedgePolicy hedges,
            long hedgeAtNanos,
            long deadlineNanos) {
        outstanding = new OutstandingShards(wanted);
        this.routes = routes;
        this.hedges = hedges;
        this.hedgeAtNanos = hedgeAtNanos;
        this.deadlineNanos = deadlineNanos;
    }

    /// When the next [Input.Wakeup] is due.
    public long wakeAtNanos() {
        return wakeAtNanos;
    }

    /// Takes an input, and returns its effects in order.
    public List<Effect> step(long nanos, Input input) {
        nowNanos = nanos;
        switch (input) {
            case Input.Wakeup() -> {}
            case Input.Answered answer -> answered(answer);
            case Input.Failed(int request, Outcome.Rejected cause) -> failed(request, cause);
        }
        if (!isDone) {
            advance();
        }
        List<Effect> emitted = List.copyOf(effects);
        effects.clear();
        return emitted;
    }

    private void answered(Input.Answered answer) {
        Effect.Ask ask = inFlight.remove(answer.request());
        if (ask == null) {
            return;
        }
        VShardSet vshards = new Receipt(answer.served(), 0, 0).vshards();
        if (!vshards.isEmpty() && outstanding.accept(vshards)) {
            served.addAll(answer.served());
            effects.add(new Effect.Accept(ask.request()));
        } else {
            effects.add(new Effect.Drop(ask.request()));
        }
        ask.groups()
                .forEach((group, asked) -> {
                    if (!vshards.containsAll(asked)) {
                        refused(group, ask.node(), answer.refused().getOrDefault(group, MOVING));
                    }
                });
    }

    private void failed(int request, Outcome.Rejected cause) {
        Effect.Ask ask = inFlight.remove(request);
        if (ask == null) {
            return;
        }
        effects.add(new Effect.Drop(request));
        if (cause.retry() == Outcome.Retry.NEVER && cause.code() != Outcome.Code.UNSUPPORTED) {
            end(new Effect.Aborted(cause));
        } else {
            ask.groups().keySet().forEach(group -> refused(group, ask.node(), cause));
        }
    }

    private void refused(GroupId group, NodeId node, Outcome.Rejected cause) {
        Attempts known = attemptsOf(group);
        known.tried.add(node);
        known.cause = cause;
        if (cause.code() == Outcome.Code.UNSUPPORTED) {
            known.unsupported.add(node);
        }
        if (known.tried.containsAll(routes.replicas(group)) || cause.equals(MOVING)) {
            known.notBeforeNanos = nowNanos + known.pauseNanos;
            known.pauseNanos = Math.min(PAUSE_NANOS_MAX, 2 * known.pauseNanos);
        }
    }

    private Attempts attemptsOf(GroupId group) {
        return attempts.computeIfAbsent(
                group,
                _ -> {
                    Attempts first = new Attempts();
                    first.notBeforeNanos = nowNanos;
                    return first;
                });
    }

    private void advance() {
        wakeAtNanos = deadlineNanos;
        if (outstanding.left().isEmpty() || nowNanos - deadlineNanos >= 0) {
            end(done());
            return;
        }
        if (nowNanos - hedgeAtNanos >= 0) {
            hedgeAtNanos = deadlineNanos;
            hedge();
        }
        wakeAt(hedgeAtNanos);
        VShardSet unasked = outstanding.left();
        for (Effect.Ask ask : inFlight.values()) {
            // the answer to any other request will be dropped
            if (outstanding.left().containsAll(vshardsOf(ask))) {
                unasked = unasked.minus(vshardsOf(ask));
            }
        }
        boolean isRetry = requests > 0;
        int asked = ask(isRetry ? byGroup(unasked) : divide(byGroup(unasked)));
        retries += isRetry ? asked : 0;
        if (routes.owners().isEmpty()) {
            wakeAt(nowNanos + PAUSE_NANOS_MAX);
        } else if (inFlight.isEmpty()
                && byGroup(unasked).keySet().stream().allMatch(this::isUnsupported)) {
            end(done());
        }
    }

    private void hedge() {
        for (Effect.Ask slow : List.copyOf(inFlight.values())) {
            boolean hasOthers =
                    slow.groups().keySet().stream()
                            .allMatch(group ->
                                    routes.replicas(group).size()
                                            > attemptsOf(group).tried.size() + 1);
            if (hasOthers && hedges.takeHedge()) {
                slow.groups().keySet().forEach(group -> attemptsOf(group).tried.add(slow.node()));
                hedged += ask(slow.groups());
            }
        }
    }

    /// Asks the readers of each group for a range of its vShards, and returns the other groups.
    private SortedMap<GroupId, VShardSet> divide(SortedMap<GroupId, VShardSet> groups) {
        SortedMap<GroupId, VShardSet> undivided = new TreeMap<>();
        groups.forEach((group, vshards) -> {
            int size = vshards.size();
            List<NodeId> readers = size < 2 * PART_VSHARDS_MIN ? List.of() : routes.readers(group);
            int parts = Math.min(readers.size(), size / PART_VSHARDS_MIN);
            if (parts < 2) {
                undivided.put(group, vshards);
                return;
            }
            List<VShardId> all = vshards.toBitSet().stream().mapToObj(VShardId::new).toList();
            for (int i = 0; i < parts; i++) {
                VShardSet range =
                        VShardSet.of(all.subList(i * size / parts, (i + 1) * size / parts));
                send(readers.get(i), new TreeMap<>(Map.of(group, range)));
            }
        });
        return undivided;
    }

    private void send(NodeId node, SortedMap<GroupId, VShardSet> groups) {
        Effect.Ask ask = new Effect.Ask(requests++, node, groups);
        inFlight.put(ask.request(), ask);
        hedges.requested();
        effects.add(ask);
    }

    /// Sends one request to each chosen node, and returns their number.
    private int ask(SortedMap<GroupId, VShardSet> groups) {
        Map<NodeId, SortedMap<GroupId, VShardSet>> nodes = new TreeMap<>();
        groups.forEach((group, vshards) -> {
            NodeId node = choose(group);
            if (node != null) {
                nodes.computeIfAbsent(node, _ -> new TreeMap<>()).put(group, vshards);
            }
        });
        nodes.forEach(this::send);
        return nodes.size();
    }

    /// Null if no replica is to be asked now.
    private @Nullable NodeId choose(GroupId group) {
        Attempts known = attemptsOf(group);
        if (known.notBeforeNanos - nowNanos > 0) {
            wakeAt(known.notBeforeNanos);
            return null;
        }
        List<NodeId> able =
                routes.replicas(group).stream()
                        .filter(node -> !known.unsupported.contains(node))
                        .toList();
        if (known.tried.containsAll(able)) {
            known.tried.retainAll(known.unsupported);
        }
        for (NodeId node : able) {
            if (!known.tried.contains(node)) {
                return node;
            }
        }
        wakeAt(nowNanos + PAUSE_NANOS_MAX);
        return null;
    }

    private boolean isUnsupported(GroupId group) {
        List<NodeId> replicas = routes.replicas(group);
        return !replicas.isEmpty() && attemptsOf(group).unsupported.containsAll(replicas);
    }

    private void wakeAt(long nanos) {
        wakeAtNanos = nanos - wakeAtNanos < 0 ? nanos : wakeAtNanos;
    }

    private static VShardSet vshardsOf(Effect.Ask ask) {
        return ask.groups().values().stream().reduce(VShardSet.NONE, VShardSet::union);
    }

    private SortedMap<GroupId, VShardSet> byGroup(VShardSet vshards) {
        List<GroupId> owners = routes.owners();
        Map<GroupId, BitSet> bits = new HashMap<>();
        if (!owners.isEmpty()) {
            vshards.toBitSet().stream()
                    .forEach(v -> bits.computeIfAbsent(owners.get(v), _ -> new BitSet()).set(v));
        }
        SortedMap<GroupId, VShardSet> groups = new TreeMap<>();
        bits.forEach((group, set) -> groups.put(group, VShardSet.of(set)));
        return groups;
    }

    private Effect.Done done() {
        Map<Outcome.Rejected, VShardSet> missing = new LinkedHashMap<>();
        byGroup(outstanding.left())
                .forEach((group, vshards) ->
                        missing.merge(attemptsOf(group).cause, vshards, VShardSet::union));
        if (missing.isEmpty() && !outstanding.left().isEmpty()) {
            missing.put(LATE, outstanding.left());
        }
        return new Effect.Done(
                new Receipt(served, retries, hedged), Collections.unmodifiableMap(missing));
    }

    private void end(Effect last) {
        isDone = true;
        inFlight.keySet().forEach(request -> effects.add(new Effect.Drop(request)));
        inFlight.clear();
        effects.add(last);
    }
}
