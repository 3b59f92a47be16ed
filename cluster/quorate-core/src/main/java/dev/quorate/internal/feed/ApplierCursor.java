package dev.quorate.internal.feed;

/// The position of one applier, and whether it makes progress. Not thread-safe.
public final class ApplierCursor {
    /// An applier has stalled if it takes no entry for this long.
    public static final long STALLED_NANOS = 10_000_000_000L;

    private long position;
    private boolean isBehind;
    private long behindSinceNanos;

    /// @param position the last index that the applier has applied; 0 for none
    public ApplierCursor(long position) {
        if (position < 0) {
            throw new IllegalArgumentException(
                    "the position of an applier is a log index, or 0: " + position);
        }
        this.position = position;
    }

    /// The last index that the applier has applied.
    public long position() {
        return position;
    }

    /// A call of the applier begins.
    public void offered(long nowNanos) {
        if (!isBehind) {
            isBehind = true;
            behindSinceNanos = nowNanos;
        }
    }

    /// The call has returned.
    ///
    /// @param reached its result; beyond the delivery if the applier had those entries before
    /// @return whether the position has advanced; if not, the caller pauses before the next call
    public boolean returned(Delivery delivery, long reached) {
        long before = position;
        position = Math.max(position, reached);
        if (position == before && delivery instanceof Delivery.Entries(var entries)) {
            // an applier need not count entries without data
            for (int i = 0; i < entries.size() && entries.get(i).data().isEmpty(); i++) {
                position = entries.get(i).index();
            }
        }
        isBehind = position == before;
        return !isBehind;
    }

    /// Whether the applier hangs in a call, or keeps returning its old position.
    public boolean isStalled(long nowNanos) {
        return isBehind && nowNanos - behindSinceNanos >= STALLED_NANOS;
    }
}
