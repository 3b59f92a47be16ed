package dev.quorate.kv.keyspace;

import dev.quorate.kv.command.Reply;

/// A command exceeds a limit that a single Redis server does not have. Applications do not expect
/// that, so the whole entry is rolled back ([Semantics#rollsBackAtLimits]).
public final class LimitExceeded extends RefusedWrite {
    private static final long serialVersionUID = 1L;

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

    /// Whether it is from [#ofLargeReply].
    public boolean isLargeReply() {
        return largeReplyBytes > 0;
    }

    /// The reply to a write that was rolled back.
    public Reply ofWrite(String prefix) {
        if (isLargeReply()) {
            return new Reply.TooLarge(largeReplyBytes);
        }
        return needsOtherSlots
                ? new Reply.OtherSlots(prefix + getMessage())
                : new Reply.Failure(prefix + getMessage());
    }

    /// The reply would be too large.
    public static LimitExceeded ofReply(long bytesMax) {
        return new LimitExceeded("ERR reply exceeds " + bytesMax + " bytes");
    }
}
