package dev.quorate.tables.search;

import java.util.PriorityQueue;

/// The highest scores that a text search has found in all groups of one node. A row with a lower
/// score cannot be among the node's hits, so later groups skip it (ADR 49). Thread-safe.
final class TopScores {
    private final int count;
    private final PriorityQueue<Float> best = new PriorityQueue<>();
    private volatile float threshold;

    TopScores(int count) {
        this.count = count;
    }

    /// The lowest score that may still be a hit; with exactly this score, the key decides.
    float threshold() {
        return threshold;
    }

    /// Adds the score of a row that may be returned; each row once.
    synchronized void add(float score) {
        best.add(score);
        if (best.size() > count) {
            best.remove();
        }
        if (best.size() == count) {
            threshold = best.element();
        }
    }
}
