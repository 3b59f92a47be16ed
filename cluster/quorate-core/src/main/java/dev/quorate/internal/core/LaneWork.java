package dev.quorate.internal.core;

import dev.quorate.internal.raft.Entry;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Outstanding work of one replica's state machine. Each batch and each restore holds a credit,
/// which is returned exactly once.
final class LaneWork {
    private final Turn turn;
    private final ArrayDeque<List<Entry>> applying = new ArrayDeque<>();
    private boolean opened;
    private boolean restoring;

    LaneWork(Turn turn) {
        this.turn = turn;
    }

    /// The state machine is open, or will never be.
    void opened() {
        opened = true;
    }

    /// The state machine is being reopened: entries that it was given before are applied again.
    void reopen() {
        stopped();
        opened = false;
    }

    /// Adds a batch that was handed to the lane.
    void apply(List<Entry> entries) {
        applying.add(entries);
    }

    /// Removes and returns the next batch whose first entry, at least, is applied up to `index`;
    /// null for none.
    @Nullable List<Entry> done(long index) {
        if (applying.isEmpty() || applying.getFirst().getFirst().index() > index) {
            return null;
        }
        turn.credits().returnApply();
        return applying.removeFirst();
    }

    /// The state machine has stopped: returns the credits of all outstanding batches, which are not
    /// answered any more.
    void stopped() {
        opened = true;
        while (!applying.isEmpty()) {
            applying.removeFirst();
            turn.credits().returnApply();
        }
    }

    /// A restore has begun.
    void restore() {
        restoring = true;
    }

    /// The restore has ended, successfully or not.
    void restored() {
        opened = true;
        if (restoring) {
            restoring = false;
            turn.credits().returnApply();
        }
    }

    /// Whether nothing is outstanding, so that no further completion follows.
    boolean isSettled() {
        return opened && applying.isEmpty() && !restoring;
    }
}
