package dev.quorate.tables.relation;

import dev.quorate.query.Budget;
import dev.quorate.query.SpillBuffer;

/// The budget for merging and finishing gathered results, which their own limits keep small.
enum CallerBudget implements Budget {
    INSTANCE;

    @Override
    public void check() {}

    @Override
    public void reserve(long bytes) {}

    @Override
    public boolean tryReserve(long bytes) {
        return true;
    }

    @Override
    public void release(long bytes) {}

    @Override
    public long bytesMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public SpillBuffer newBuffer() {
        throw new IllegalStateException("no reservation is refused, so nothing spills");
    }

    @Override
    public String traceContext() {
        return "";
    }
}
