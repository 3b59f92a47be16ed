package dev.quorate.internal.listener.resp;

/// The size of the reply for which the client's node has reserved memory. A write or query with a
/// larger reply has no effect, and gets [Reply.TooLarge].
///
/// @param bytes as [Reply#sizeBytes] counts them
public record ReplyLimit(int bytes) {
    /// There is memory for any [small][Reply#isSmall] reply.
    public static final ReplyLimit NONE = new ReplyLimit(Integer.MAX_VALUE);

    /// The limit for a command that has `reservedBytes`, and whose reply has at most `neededBytes`.
    public static ReplyLimit of(long reservedBytes, long neededBytes) {
        return reservedBytes < neededBytes ? new ReplyLimit(Math.toIntExact(reservedBytes)) : NONE;
    }

    /// Whether this is [#NONE].
    public boolean isNone() {
        return bytes == NONE.bytes;
    }

    /// The lower of both limits.
    public ReplyLimit min(ReplyLimit other) {
        return bytes <= other.bytes ? this : other;
    }

    /// Whether a reply is small, and within this limit.
    public boolean admits(Reply reply, boolean hasScript) {
        return (isNone() || Reply.sizeBytes(reply) <= bytes) && Reply.isSmall(reply, hasScript);
    }
}
