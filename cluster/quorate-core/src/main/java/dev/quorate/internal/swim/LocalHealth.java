package dev.quorate.internal.swim;

/// The local health score (Lifeguard, LHA-Probe): how likely failed probes are this node's own
/// fault. Missing nacks and suspicions against this node raise it, answered probes lower it.
final class LocalHealth {
    private final int max;
    private int score;

    /// @param max highest score; 0 disables it
    LocalHealth(int max) {
        this.max = max;
    }

    /// Raises the score after a sign that the fault is local.
    void worsen(int by) {
        score = Math.min(max, score + by);
    }

    /// Lowers the score after an answered probe.
    void improve() {
        score = Math.max(0, score - 1);
    }

    int score() {
        return score;
    }

    /// Extends a timeout in proportion to the score.
    long stretch(long nanos) {
        return nanos * (score + 1);
    }
}
