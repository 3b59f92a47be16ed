package dev.quorate.internal.node.query;

import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.query.Budget;
import dev.quorate.query.SpillBuffer;
import dev.quorate.query.TableScan;
import java.util.ArrayList;
import java.util.List;

/// The budget of a [dev.quorate.internal.query.BoundedOperation] in one group. A lane runs one at a
/// time, so its memory is not counted for the node.
final class LaneBudget implements Budget {
    private static final long BYTES_MAX = 4 << 20;

    final List<TableScan> scans = new ArrayList<>(1);

    private final long bytesMax;
    private final String traceContext;
    private long reservedBytes;

    /// @param bytesMax the limit of the query
    LaneBudget(long bytesMax, String traceContext) {
        this.bytesMax = bytesMax;
        this.traceContext = traceContext;
    }

    @Override
    public void check() {
        // the view counts what is read
    }

    @Override
    public void reserve(long bytes) {
        reservedBytes += bytes;
        if (reservedBytes > Math.min(BYTES_MAX, bytesMax)) {
            throw BoundedOperation.exceeded();
        }
    }

    @Override
    public boolean tryReserve(long bytes) {
        reserve(bytes);
        return true;
    }

    @Override
    public void release(long bytes) {
        reservedBytes = Math.max(0, reservedBytes - bytes);
    }

    @Override
    public long bytesMax() {
        return bytesMax;
    }

    @Override
    public SpillBuffer newBuffer() {
        throw BoundedOperation.exceeded();
    }

    @Override
    public String traceContext() {
        return traceContext;
    }

    @Override
    public void report(TableScan scan) {
        TableScan.add(scans, scan);
    }
}
