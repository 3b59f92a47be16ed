package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.views.SharedView;
import dev.quorate.node.ClusterView;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens the views of some groups. It runs an operation on each, keeps them as one partition of a
/// job, or does both.
final class ViewsTask extends QueryTask {
    private final QueryRequest.Read read;
    private final @Nullable BoundOperation<?, ?, ?> operation;
    private final List<GroupRead> all = new ArrayList<>();

    /// Fixed once the reply is sent.
    private final List<GroupRead> kept = new ArrayList<>();

    private final List<Receipt.Part> served = new ArrayList<>();
    private final List<Long> settled = new ArrayList<>();
    private final Map<GroupId, Outcome.Rejected> refused = new TreeMap<>();
    private final Map<Class<?>, Object> states = new ConcurrentHashMap<>();
    private final long sinceNanos;
    private int pending;
    private int lastRound = -1;

    ViewsTask(
            QueryHost host,
            long execution,
            QueryRequest request,
            QueryRequest.Read read,
            @Nullable BoundOperation<?, ?, ?> operation) {
        super(host, execution, request, null);
        this.read = read;
        this.operation = operation;
        sinceNanos = host.scheduler().nanos();
    }

    @Override
    void start() {
        ClusterView view = host.view();
        pending = 1;
        for (QueryRequest.GroupPart part : read.groups()) {
            ClusterView.Group group = view.group(part.group());
            if (group == null
                    || view.groupOfVShard().isEmpty()
                    || !group.replicas().contains(view.self())) {
                refuse(
                        part.group(),
                        Outcome.Code.NOT_LEADER,
                        view.self() + " has no replica of " + part.group());
            } else {
                GroupRead one =
                        new GroupRead(
                                this, part, read.snapshot(), read.keepsViews() ? null : operation);
                all.add(one);
                pending++;
                one.start(read.level(), outcome -> answered(one, outcome));
            }
        }
        groupDone();
    }

    private void refuse(GroupId group, Outcome.Code code, String message) {
        refused.put(group, QueryFailure.temporary(code, message).outcome());
    }

    private void answered(GroupRead one, Outcome outcome) {
        switch (outcome) {
            case Outcome.Applied applied when !applied.result().isEmpty() -> {
                serve(one, applied);
                return;
            }
            case Outcome.Applied _ -> {} // its mask is empty
            case Outcome.Rejected rejected ->
                    refused.put(
                            one.part.group(),
                            new Outcome.Rejected(
                                    rejected.code(),
                                    Outcome.Retry.LATER,
                                    /* leader= */ null,
                                    rejected.sentence(),
                                    rejected.cause()));
            case Outcome.Unknown(String message) ->
                    refuse(one.part.group(), Outcome.Code.TIMEOUT, message);
        }
        one.close();
        groupDone();
    }

    private void serve(GroupRead one, Outcome.Applied applied) {
        if (applied.result().equals(ViewRequest.Lend.SETTLED)) {
            settled.add(one.part.group().value());
        }
        if (operation == null || read.keepsViews()) {
            if (one.view() == null) {
                fail(
                        QueryFailure.permanent(
                                        Outcome.Code.INVALID,
                                        "jobs and streams need a state machine that implements"
                                                + " Viewable")
                                .outcome());
                return;
            }
            kept.add(one);
            served(one, applied);
            return;
        }
        one.whenReady(() ->
                compute(
                        () -> {
                            one.addTo(operation, budget);
                            return one;
                        },
                        _ -> {
                            one.close();
                            served(one, applied);
                        }));
    }

    private void served(GroupRead one, Outcome.Applied applied) {
        served.add(
                new Receipt.Part(
                        one.part.group(),
                        one.mask(),
                        host.view().self(),
                        applied.at(),
                        applied.stampMicros(),
                        host.scheduler().nanos() - sinceNanos));
        groupDone();
    }

    private void groupDone() {
        if (--pending > 0) {
            return;
        }
        if (operation == null) {
            send(new QueryReply.Result(settledGroups(), 0, served, refused).encode());
        } else {
            whenReady(() ->
                    replyWith(() -> {
                        Bytes result = gather(operation, budget);
                        return new QueryReply.Result(
                                operation.isPrecondition() ? settledGroups() : result,
                                settled.size(),
                                served,
                                refused);
                    }));
        }
    }

    private Bytes settledGroups() {
        return ValidatedOpen.SETTLED_GROUPS.encode(settled);
    }

    @Override
    void whenReady(Runnable action) {
        int[] waiting = {kept.size() + 1};
        Runnable ready =
                () -> {
                    if (--waiting[0] == 0) {
                        action.run();
                    }
                };
        kept.forEach(one -> one.whenReady(ready));
        ready.run();
    }

    /// Refuses a late copy of an earlier round, which would change the job's state again.
    void beginRound(int number) {
        if (number <= lastRound) {
            throw QueryFailure.lost("round " + number + " of the job has run already");
        }
        lastRound = number;
    }

    /// The views that it keeps, once its reply is sent.
    List<GroupRead> kept() {
        return kept;
    }

    // ---- on query threads ----

    /// Adds the views that it keeps to the result of an operation, and returns that.
    Bytes gather(BoundOperation<?, ?, ?> bound, Budget limits) {
        for (GroupRead one : kept) {
            limits.check();
            one.addTo(bound, limits);
        }
        return bound.finish();
    }

    /// Runs work that reads the views.
    <T> T reading(Supplier<T> work) {
        List<SharedView> entered = new ArrayList<>();
        try {
            for (GroupRead one : kept) {
                SharedView view = Objects.requireNonNull(one.view());
                GroupRead.enter(view);
                entered.add(view);
            }
            return work.get();
        } finally {
            entered.forEach(SharedView::exit);
        }
    }

    /// Visits the views, within [#reading].
    <V> void forEach(Class<V> type, BiConsumer<V, VShardSet> visitor) {
        kept.forEach(one ->
                visitor.accept(
                        BoundOperation.cast(Objects.requireNonNull(one.view()).view(), type),
                        one.mask()));
    }

    <S> S state(Class<S> type, Supplier<S> create) {
        if (!states.containsKey(type)) {
            states.put(type, create.get());
        }
        return type.cast(Objects.requireNonNull(states.get(type)));
    }

    @Override
    void dispose() {
        all.forEach(GroupRead::close);
    }
}
