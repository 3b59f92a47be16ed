package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.CallEndpoint;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.gather.WorkBudget;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.TableScan;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The work for one call, and what it keeps until the call ends. Its resources are returned when no
/// thread and no other task uses them any more. Used on the lane, except where stated.
abstract class QueryTask {
    private static final long FETCH_BYTES_MAX = 1 << 20;

    final QueryHost host;
    final QueryRequest request;
    final WorkBudget budget;
    private final long execution;
    private final @Nullable QueryTask parent;
    private final Set<QueryTask> children = new LinkedHashSet<>();
    private Outcome.@Nullable Rejected failure;
    private boolean hasReplied;

    /// The call, each computation and each child.
    private int users = 1;

    /// @param parent the task whose views or rows this one reads
    QueryTask(QueryHost host, long execution, QueryRequest request, @Nullable QueryTask parent) {
        this.host = host;
        this.execution = execution;
        this.request = request;
        this.parent = parent;
        budget =
                new WorkBudget(
                        host.resources, host.ports.timer(), request, host.scheduler().nanos());
    }

    /// Starts the work, which ends with a reply or a failure.
    abstract void start();

    /// Returns what the task keeps beyond its budget.
    void dispose() {}

    /// Runs an action when the task's views are readable.
    void whenReady(Runnable action) {
        if (parent == null) {
            action.run();
        } else {
            parent.whenReady(action);
        }
    }

    /// Reads the rows that the task keeps. Called on a query thread.
    QueryReply.Blocks fetch(QueryRequest.Fetch fetch) {
        throw new IllegalArgumentException("the call has no rows to fetch");
    }

    /// The approximate size of the reply to a fetch.
    final long fetchBytes() {
        return Math.min(FETCH_BYTES_MAX, budget.bytesMax() / 64);
    }

    final void begin() {
        if (parent != null) {
            parent.users++;
            parent.children.add(this);
            if (parent.failure != null) {
                fail(parent.failure);
                return;
            }
        }
        start();
    }

    /// Runs work on a query thread, and passes its result to `then` on the lane.
    final <T> void compute(Supplier<T> work, Consumer<T> then) {
        if (failure != null) {
            return;
        }
        users++;
        host.ports
                .threads()
                .execute(
                        QueryPlaces.callerOf(request.query()),
                        () -> {
                            Runnable ending =
                                    host.code()
                                            .<Runnable>call(
                                                    QueryHost.PLACE,
                                                    () -> {
                                                        budget.check();
                                                        T result = work.get();
                                                        return () -> then.accept(result);
                                                    },
                                                    thrown -> {
                                                        Outcome.Rejected cause =
                                                                host.outcomeOf(thrown);
                                                        return () -> fail(cause);
                                                    });
                            host.onLane(() -> {
                                if (failure == null) {
                                    ending.run();
                                }
                                release();
                            });
                        });
    }

    /// Computes the reply on a query thread, and sends it.
    final void replyWith(Supplier<QueryReply> work) {
        compute(() -> encode(work.get()), this::send);
    }

    private Bytes encode(QueryReply reply) {
        List<TableScan> scans = new ArrayList<>(0);
        for (QueryTask task = this; task != null; task = task.parent) {
            scans.addAll(task.budget.takeScans());
        }
        Bytes encoded = reply.with(scans).encode();
        if (encoded.length() > host.ports.limits().resultBytes()) {
            throw QueryFailure.resultTooLarge(host.ports.limits().resultBytes());
        }
        budget.reserve(encoded.length());
        return encoded;
    }

    final void send(Bytes reply) {
        if (!hasReplied) {
            hasReplied = true;
            host.calls.step(new CallEndpoint.Input.Answer(execution, reply));
        }
    }

    /// Cancels the task and those that use it.
    final void fail(Outcome.Rejected cause) {
        if (failure == null) {
            failure = cause;
            budget.cancel(cause);
            send(new QueryReply.Failure(cause).encode());
            List.copyOf(children).forEach(child -> child.fail(cause));
        }
    }

    final boolean hasFailed() {
        return failure != null;
    }

    /// The call has ended.
    final void end() {
        hasReplied = true;
        fail(QueryFailure.lost("the caller has ended the query").outcome());
        release();
    }

    private void release() {
        if (--users == 0) {
            host.code().run(QueryHost.PLACE, this::dispose);
            budget.close();
            if (parent != null) {
                parent.children.remove(this);
                parent.release();
            }
        }
    }
}
