package dev.quorate.api;

/// How a request reaches the leader.
public enum Reach {
    /// The node forwards it over the links.
    FORWARD,
    /// The caller contacts the leader itself; the answer names it ([Outcome.Retry#REDIRECT]).
    REDIRECT,
    /// This node's own replica answers the read, whatever its role: it asks the leader for the
    /// index that it must have applied first.
    HERE,
    /// Like [#HERE] while this node's replica is current and not slow; otherwise like [#FORWARD].
    NEAREST,
}
