package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.types.Limits;

/// A command exceeds a limit that a single Redis server does not have. Applications do not expect
/// that, so the whole entry is rolled back ([Semantics#rollsBackAtLimits]).
public final class LimitExceeded extends RefusedWrite {
    private static final long serialVersionUID = 1L;

    /// The size for which memory is reserved if the real one is not known yet.
    private static final long UNMEASURED_BYTES = Limits.SMALL_ANSWER_BYTES_MAX / 2;

    private final boolean needsOtherSlots;
    private final long largeReplyBytes;

    /// @param text the reply, including its code
    public LimitExceeded(String text) {
        this(text, /* needsOtherSlots= */ false, 0);
    }

    private LimitExceeded(String text, boolean needsOtherSlots, long largeReplyBytes) {
        super(text);
        this.needsOtherSlots = needsOtherSlots;
        this.largeReplyBytes = largeReplyBytes;
    }

    /// A script uses a key outside of the slot of its entry.
    public static LimitExceeded ofSlot(String text) {
        return new LimitExceeded(text, /* needsOtherSlots= */ true, 0);
    }

    /// The node has not reserved memory for a reply of this size.
    public static LimitExceeded ofLargeReply(long bytes) {
        return new LimitExceeded("ERR the reply is not small", /* needsOtherSlots= */ false, bytes);
    }

    /// The request uses more keys or elements than a small one may. It runs again with more memory
    /// and time, like one whose reply is too large.
    public static LimitExceeded ofWideRequest() {
        return ofLargeReply(UNMEASURED_BYTES);
    }

    /// Whether it is from [#ofLargeReply].
    public boolean isLargeReply() {
        return largeReplyBytes > 0;
    }

    /// The size in [#ofLargeReply].
    public long largeReplyBytes() {
        return largeReplyBytes;
    }

    /// Whether it is from [#ofSlot].
    public boolean needsOtherSlots() {
        return needsOtherSlots;
    }

    /// The reply would be too large.
    public static LimitExceeded ofReply(long bytesMax) {
        return new LimitExceeded("ERR reply exceeds " + bytesMax + " bytes");
    }
}
