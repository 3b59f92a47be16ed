package dev.quorate.metadata;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The phase of moving a replica. Phases are passed in order and never backwards; up to
/// [#LEADERSHIP_TRANSFER] the move can be aborted, from [#CUTOVER] on it can only be completed.
public enum MigrationPhase {
    /// The target becomes a learner next.
    ADD_LEARNER(1),
    /// The target receives the log.
    CATCH_UP(2),
    /// The target has caught up, and replaces the source as a voter next.
    PROMOTE_LEARNER(3),
    /// The source leads, and hands over as the voters are swapped. Skipped if another node leads.
    LEADERSHIP_TRANSFER(4),
    /// The group has reported the swap of its voters; the move cannot be aborted any more.
    CUTOVER(5),
    /// The move is complete.
    COMPLETE(6);

    private static final List<MigrationPhase> ALL = List.of(values());

    private final int code;

    MigrationPhase(int code) {
        this.code = code;
    }

    /// The number of the phase in stored bytes; never changes.
    public int code() {
        return code;
    }

    /// Whether a move in this phase can be aborted.
    public boolean isAbortable() {
        return compareTo(CUTOVER) < 0;
    }

    /// The phase with the given code, or null.
    public static @Nullable MigrationPhase ofCode(long code) {
        return code >= 1 && code <= ALL.size() ? ALL.get((int) code - 1) : null;
    }
}
