package dev.quorate.internal.entities;

import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.query.Budget;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Runs the handlers of one `askEach` in one group. They have a thread of their own, so that the
/// query can end without a handler that hangs (rule E13).
final class ScanCalls {
    private static final long POLL_MILLIS = 20;

    /// How long the handler of an ended query may take before it counts as hung.
    private static final long GRACE_MILLIS = 200;

    /// The size of replies at which the handlers wait for the caller.
    private static final int REPLY_BYTES = 1 << 20;

    private static final EntityResult NOTHING = new EntityResult.Value(Bytes.utf8("null"));

    private final Handlers handlers;
    private final DetachedCalls node;
    private final EntityRequest.Call call;
    private final FrozenRows frozen;
    private final long micros;

    // guarded by this
    private @Nullable LaneCall running;
    private volatile boolean hasEnded;

    ScanCalls(
            Handlers handlers,
            DetachedCalls node,
            EntityRequest.Call call,
            FrozenRows frozen,
            long micros) {
        this.handlers = handlers;
        this.node = node;
        this.call = call;
        this.frozen = frozen;
        this.micros = micros;
    }

    /// Takes some heads from a queue, and returns the replies of their entities.
    ///
    /// @throws dev.quorate.api.QueryFailure if the query ends meanwhile
    List<Map.Entry<String, Bytes>> ask(Queue<Map.Entry<Bytes, Bytes>> heads, Budget budget) {
        CompletableFuture<List<Map.Entry<String, Bytes>>> replies =
                CompletableFuture.supplyAsync(() -> askAll(heads), node.threads);
        try {
            while (!endsWithin(replies, POLL_MILLIS)) {
                budget.check();
            }
        } finally {
            hasEnded = !replies.isDone();
            if (hasEnded && !endsWithin(replies, GRACE_MILLIS)) {
                abandon();
            }
        }
        if (replies.state() == Future.State.SUCCESS) {
            return replies.resultNow();
        }
        if (replies.exceptionNow() instanceof Error error) {
            throw error;
        }
        throw (RuntimeException) replies.exceptionNow();
    }

    private static boolean endsWithin(Future<?> work, long millis) {
        try {
            var _ = work.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // the caller looks at its state
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a query thread was interrupted", interrupt);
        }
        return work.isDone();
    }

    private synchronized void abandon() {
        if (running != null) {
            node.add(running);
            running.abandon();
        }
    }

    private List<Map.Entry<String, Bytes>> askAll(Queue<Map.Entry<Bytes, Bytes>> heads) {
        List<Map.Entry<String, Bytes>> replies = new ArrayList<>();
        for (long bytes = 0; bytes < REPLY_BYTES && !heads.isEmpty() && !hasEnded; ) {
            Map.Entry<Bytes, Bytes> head = heads.remove();
            EntityName name = Rows.entityOf(head.getKey());
            EntityResult result =
                    Handlers.unlessUnsupported(
                            () -> askOne(name, EntityHead.decode(head.getValue())));
            if (!result.equals(NOTHING)) {
                replies.add(Map.entry(name.name().toUtf8(), result.encode()));
                bytes += replies.getLast().getValue().length();
            }
        }
        return replies;
    }

    private EntityResult askOne(EntityName name, EntityHead head) {
        LaneCall.Subject subject = new LaneCall.Subject(name, handlers.of(call).messages().what());
        EntityException refusal = node.refusal(subject);
        if (refusal != null) {
            return new EntityResult.Failed(refusal);
        }
        LaneCall rows = LaneCall.onView(subject, frozen.view());
        synchronized (this) {
            if (hasEnded) {
                return NOTHING;
            }
            running = rows;
        }
        try {
            ReadHandle handle =
                    new ReadHandle(
                            handlers.type(call.type()), name, head, rows, frozen.rows(), micros);
            handle.isScanned = true;
            return handlers.execute(call, handle, Handlers.Place.COPY);
        } finally {
            end(rows);
        }
    }

    private synchronized void end(LaneCall rows) {
        running = null;
        var _ = rows.end();
        if (rows.isAbandoned()) {
            node.remove(rows);
        }
    }
}
