package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.node.runtime.LoadMeter;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.runtime.ViewTracker;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.node.Shards;
import dev.quorate.node.WriteTimes;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The cluster's shards through this node: routes a request to the group of its vShard, and again
/// if the vShard was moving to another group.
final class LocalShards implements Shards, NodeBoundary.Owner, TransactionRunner.Source {
    private static final long PAUSE_MILLIS = 5;
    private static final long RETRY_NANOS_MIN = 500_000_000;

    private final RequestGateway gateway;
    private final ViewTracker view;
    private final LoadMeter load;
    private final TransactionRunner transactions;
    private final boolean retries;

    /// @param load counts the answers
    LocalShards(
            RequestGateway gateway,
            ViewTracker view,
            LoadMeter load,
            TransactionRunner transactions) {
        this(gateway, view, load, transactions, /* retries= */ true);
    }

    private LocalShards(
            RequestGateway gateway,
            ViewTracker view,
            LoadMeter load,
            TransactionRunner transactions,
            boolean retries) {
        this.transactions = transactions;
        this.retries = retries;
        this.gateway = gateway;
        this.view = view;
        this.load = load;
    }

    @Override
    public TransactionRunner transactions() {
        return transactions;
    }

    private interface Sending {
        CompletableFuture<Outcome> to(GroupId group, Duration deadline);
    }

    /// A request to the group that owns its vShard.
    private record Request(
            VShardId vshard, boolean isWrite, int bytes, long sinceNanos, Sending sending) {}

    private Request request(VShardId vshard, boolean isWrite, Bytes payload, Sending sending) {
        return new Request(vshard, isWrite, payload.length(), gateway.scheduler().nanos(), sending);
    }

    @Override
    public CompletableFuture<Outcome> submit(
            VShardId vshard, Bytes command, Duration deadline, Reach reach) {
        Sending sending = (group, left) -> gateway.submit(group, command, left, reach);
        return send(deadline, request(vshard, /* isWrite= */ true, command, sending));
    }

    @Override
    public CompletableFuture<Outcome> submit(
            VShardId vshard,
            Bytes command,
            Duration deadline,
            Reach reach,
            Consumer<WriteTimes> times) {
        Sending sending = (group, left) -> gateway.submit(group, command, left, reach, times);
        return send(deadline, request(vshard, /* isWrite= */ true, command, sending));
    }

    @Override
    public CompletableFuture<Outcome> submitOnce(
            VShardId vshard, Bytes payload, Duration deadline, Reach reach) {
        Sending sending = (group, left) -> gateway.submitOnce(group, payload, left, reach);
        return send(deadline, request(vshard, /* isWrite= */ true, payload, sending));
    }

    @Override
    public CompletableFuture<Outcome> ask(
            VShardId vshard, Bytes query, ReadLevel level, Duration deadline, Reach reach) {
        Sending sending = (group, left) -> gateway.ask(group, query, level, left, reach);
        return send(deadline, request(vshard, /* isWrite= */ false, query, sending));
    }

    @Override
    public long epochOf(VShardId vshard) {
        return view.epochOf(vshard);
    }

    @Override
    public List<VShardSet> byGroup() {
        List<GroupId> owners = view.view().groupOfVShard();
        Map<GroupId, BitSet> groups = new TreeMap<>();
        for (int vshard = 0; vshard < owners.size(); vshard++) {
            groups.computeIfAbsent(owners.get(vshard), _ -> new BitSet()).set(vshard);
        }
        return groups.isEmpty()
                ? Shards.super.byGroup()
                : groups.values().stream().map(VShardSet::of).toList();
    }

    @Override
    public int clusterVersion() {
        return view.version();
    }

    @Override
    public Shards withoutRetries() {
        return new LocalShards(gateway, view, load, transactions, /* retries= */ false);
    }

    @Override
    public Shards awaitingResults() {
        return new LocalShards(gateway.awaitingResults(), view, load, transactions, retries);
    }

    @Override
    public boolean isOpen() {
        return gateway.isOpen();
    }

    private CompletableFuture<Outcome> send(Duration deadline, Request request) {
        long endNanos = gateway.scheduler().nanos() + deadline.toNanos();
        CompletableFuture<Outcome> sent = route(deadline, request);
        return GivingUp.on(
                sent,
                sent.thenCompose(outcome -> {
                    noteFailure(request, outcome);
                    if (retries && (isMoving(outcome) || isLockedEarly(outcome, endNanos))) {
                        return again(endNanos, request, outcome);
                    }
                    if (outcome instanceof Outcome.Applied) {
                        load.answered(
                                request.vshard(),
                                request.isWrite(),
                                request.bytes(),
                                gateway.scheduler().nanos() - request.sinceNanos());
                    }
                    return sent;
                }));
    }

    /// Most failures of reads do not count: a query may wait for a change until its deadline.
    private void noteFailure(Request request, Outcome outcome) {
        String cause =
                switch (outcome) {
                    case Outcome.Applied _ -> null;
                    case Outcome.Unknown(String sentence) -> request.isWrite() ? sentence : null;
                    case Rejected refusal ->
                            isMoving(refusal)
                                            || (request.isWrite()
                                                    && refusal.retry() == Retry.LATER
                                                    && refusal.cause() != Outcome.Cause.OUTBOX_FULL)
                                    ? refusal.sentence()
                                    : null;
                };
        if (cause != null) {
            load.refused()
                    .failed(
                            request.vshard(),
                            request.isWrite(),
                            gateway.scheduler().nanos(),
                            cause);
        }
    }

    private CompletableFuture<Outcome> route(Duration left, Request request) {
        List<GroupId> owners = view.view().groupOfVShard();
        return owners.isEmpty()
                ? RequestGateway.refuse(
                        Code.NO_LEADER,
                        Retry.LATER,
                        "this node has not loaded the cluster's groups yet")
                : request.sending().to(owners.get(request.vshard().value()), left);
    }

    /// Whether a group refused the request because another one owns the vShard, or soon will. It
    /// was certainly not applied.
    private static boolean isMoving(Outcome outcome) {
        return outcome instanceof Rejected(Code code, Retry retry, _, _, _)
                && code == Code.CHANGE_UNDER_WAY
                && retry == Retry.LATER;
    }

    /// Whether a leader has ended a long wait for a lock well before the deadline.
    private boolean isLockedEarly(Outcome outcome, long endNanos) {
        return outcome instanceof Rejected(Code code, Retry retry, _, _, _)
                && code == Code.TIMEOUT
                && retry == Retry.LATER
                && endNanos - gateway.scheduler().nanos() > RETRY_NANOS_MIN;
    }

    /// Repeats the request after a pause, when this node may know the new group.
    private CompletableFuture<Outcome> again(long endNanos, Request request, Outcome refusal) {
        long leftNanos =
                endNanos
                        - gateway.scheduler().nanos()
                        - TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
        if (leftNanos <= 0 || !isOpen()) {
            return CompletableFuture.completedFuture(refusal);
        }
        CompletableFuture<Duration> later = new CompletableFuture<>();
        gateway.scheduler()
                .after(
                        TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS),
                        () -> later.complete(Duration.ofNanos(leftNanos)));
        return later.thenCompose(left -> send(left, request));
    }

    @Override
    public NodeBoundary boundary() {
        return gateway.boundary();
    }
}
