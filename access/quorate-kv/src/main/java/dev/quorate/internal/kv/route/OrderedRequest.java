package dev.quorate.internal.kv.route;

import java.util.List;

/// The next request of a connection whose commands all take effect in order. Only one is in flight,
/// so it takes along as many of the waiting commands as is cheaper than sending them one by one.
///
/// @param commands how many of the first waiting commands it has
public record OrderedRequest(Form form, int commands) {
    /// Fewer commands take no more round trips one by one than as a transaction.
    private static final int TRANSACTION_MIN = 3;

    /// So many similar commands get a request of their own, which needs no locks.
    private static final int SIMILAR_MIN = 8;

    /// How commands are sent.
    public enum Form {
        /// As one entry or query of a group; a single command may also be a transaction itself.
        DIRECT,
        /// As one transaction.
        TRANSACTION
    }

    /// What matters about a waiting command.
    ///
    /// @param entry equal for writes that can share a log entry; [#NO_ENTRY] for other commands
    public record Waiting(boolean isWrite, int entry) {
        /// A read, or a write to several slots.
        public static final int NO_ENTRY = -1;

        /// A message, which any group can carry.
        public static final int MESSAGE = -2;
    }

    /// Chooses the request.
    ///
    /// @param mayTransact false after a refusal, so that a command fails only because of its own
    ///   groups
    public static OrderedRequest of(List<Waiting> waiting, boolean mayTransact) {
        Waiting first = waiting.getFirst();
        int similar = (int) waiting.stream().takeWhile(first::equals).count();
        boolean isOwn = similar == waiting.size() || similar >= SIMILAR_MIN;
        if (!mayTransact
                || waiting.size() < TRANSACTION_MIN
                || (isOwn && first.entry() != Waiting.NO_ENTRY)) {
            return new OrderedRequest(Form.DIRECT, first.entry() == Waiting.NO_ENTRY ? 1 : similar);
        }
        return new OrderedRequest(
                Form.TRANSACTION, isOwn && !first.isWrite() ? similar : waiting.size());
    }
}
