package dev.quorate.internal.gather;

import dev.quorate.api.Outcome;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.TableScan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The [Budget] of one piece of a query on one node. Closing it returns all that it has reserved.
public final class WorkBudget implements Budget, AutoCloseable {
    /// The time of the threads that do the work.
    public interface Timer {
        /// Lets other queries run if this thread's turn is over, and returns the monotonic clock.
        long yieldIfDue();
    }

    private final QueryResources resources;
    private final Timer timer;
    private final @Nullable WorkBudget parent;
    private final long query;
    private final long bytesMax;
    private final long deadlineNanos;
    private final String traceContext;
    private final Set<BlockBuffer> buffers = new LinkedHashSet<>();
    private final List<TableScan> scans = new ArrayList<>(0);
    private long reservedBytes;
    private boolean isClosed;
    private volatile Outcome.@Nullable Rejected cancellation;

    /// Creates the budget of a request that arrives now.
    public WorkBudget(QueryResources resources, Timer timer, QueryRequest request, long nowNanos) {
        this.resources = resources;
        this.timer = timer;
        parent = null;
        query = request.query();
        bytesMax = resources.bytesMax(request.memoryBytes());
        deadlineNanos = nowNanos + request.remainingNanos();
        traceContext = request.traceContext();
    }

    private WorkBudget(WorkBudget parent) {
        this.parent = parent;
        resources = parent.resources;
        timer = parent.timer;
        query = parent.query;
        bytesMax = parent.bytesMax;
        deadlineNanos = parent.deadlineNanos;
        traceContext = parent.traceContext;
    }

    /// A budget that is cancelled with this one, and that the caller closes earlier.
    public WorkBudget child() {
        return new WorkBudget(this);
    }

    /// The end of the query on this node's clock.
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /// Makes [#check] fail from now on; the first cause counts.
    public synchronized void cancel(Outcome.Rejected cause) {
        if (cancellation == null) {
            cancellation = cause;
        }
    }

    @Override
    public void check() {
        long nowNanos = timer.yieldIfDue();
        Outcome.Rejected cause = parent == null ? cancellation : parent.cancellation;
        if (cause != null) {
            throw new QueryFailure(cause);
        }
        if (nowNanos - deadlineNanos >= 0) {
            throw QueryFailure.temporary(
                    Outcome.Code.TIMEOUT,
                    "the query has passed its deadline; narrow it, or raise the deadline");
        }
    }

    @Override
    public synchronized void reserve(long bytes) {
        requireOpen();
        resources.reserve(query, bytesMax, bytes);
        reservedBytes += bytes;
    }

    @Override
    public boolean tryReserve(long bytes) {
        return tryReserve(bytes, 2);
    }

    synchronized boolean tryReserve(long bytes, int divisor) {
        requireOpen();
        boolean fits = resources.tryReserve(query, bytesMax, bytes, divisor);
        reservedBytes += fits ? bytes : 0;
        return fits;
    }

    @Override
    public synchronized void release(long bytes) {
        long released = Math.min(bytes, reservedBytes);
        reservedBytes -= released;
        resources.add(query, -released);
    }

    @Override
    public long bytesMax() {
        return bytesMax;
    }

    @Override
    public synchronized BlockBuffer newBuffer() {
        requireOpen();
        BlockBuffer buffer = new BlockBuffer(this, resources);
        buffers.add(buffer);
        return buffer;
    }

    synchronized void closed(BlockBuffer buffer) {
        buffers.remove(buffer);
    }

    @Override
    public String traceContext() {
        return traceContext;
    }

    @Override
    public void report(TableScan scan) {
        if (parent != null) {
            parent.report(scan);
            return;
        }
        synchronized (this) {
            TableScan.add(scans, scan);
        }
    }

    /// The scans that were reported since the last call.
    public synchronized List<TableScan> takeScans() {
        List<TableScan> taken = List.copyOf(scans);
        scans.clear();
        return taken;
    }

    private void requireOpen() {
        if (isClosed) {
            throw QueryFailure.lost("the work has ended");
        }
    }

    @Override
    public void close() {
        List<BlockBuffer> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(buffers);
        }
        open.forEach(BlockBuffer::close);
        release(Long.MAX_VALUE);
    }
}
