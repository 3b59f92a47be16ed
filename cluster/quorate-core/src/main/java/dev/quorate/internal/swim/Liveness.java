package dev.quorate.internal.swim;

/// The assumed state of a member. Of two statements about the same incarnation, the later constant
/// wins (SWIM, "Suspicion Mechanism": a suspicion overrides alive, a confirmation overrides both).
public enum Liveness {
    /// It answers, or its silence has not been detected yet.
    ALIVE,
    /// A probe of it failed; it may still refute the suspicion.
    SUSPECT,
    /// It did not refute the suspicion in time. A newer incarnation makes it alive again.
    DEAD,
    /// It announced that it leaves. Only a restart makes it alive again.
    LEFT;

    /// Whether it may be reachable: every state except [#DEAD] and [#LEFT].
    public boolean isPresent() {
        return this == ALIVE || this == SUSPECT;
    }
}
