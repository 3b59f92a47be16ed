package dev.quorate.lock;

/// One period of leadership, as the task of [Locks#whileLeader] sees it.
public interface LeaderTerm {
    /// The fencing token: every later leader has a higher one.
    long token();

    /// Whether this process certainly leads now.
    boolean isLeader();
}
