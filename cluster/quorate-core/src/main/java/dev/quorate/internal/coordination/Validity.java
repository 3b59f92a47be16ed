package dev.quorate.internal.coordination;

/// The end of a session or lease on this node's clocks. Either clock ends it: the wall clock may be
/// set back, and the monotonic clock stops while the machine is suspended.
record Validity(long nanos, long wallMicros) {
    static final Validity NONE = new Validity(Long.MIN_VALUE / 2, Long.MIN_VALUE / 2);

    /// Whether the end is still ahead; if so, sets the timer to it.
    boolean holds(CoordinationContext context) {
        return context.wallMicros < wallMicros && !context.isDue(nanos);
    }

    Validity plus(long moreNanos) {
        return new Validity(nanos + moreNanos, wallMicros + moreNanos / 1_000);
    }

    Validity orLater(Validity other) {
        return other.nanos > nanos ? other : this;
    }
}
