package dev.quorate.check;

import java.util.List;

/// What group 0 records about the equality of a group's replicas.
///
/// @param last the last comparison of the states
/// @param clearedMicros log time of the last comparison that replaced all earlier mismatches
/// @param differedMicros log time of the last results that differed
/// @param mismatches those that no later, complete comparison has refuted
public record CheckRecord(
        Coverage last, long clearedMicros, long differedMicros, List<Mismatch> mismatches) {
    /// Of a group that was never compared.
    public static final CheckRecord NONE = new CheckRecord(Coverage.NONE, 0, 0, List.of());

    /// Limits the size of a record. Three replicas cannot differ in more ways.
    private static final int MISMATCHES_MAX = 64;

    public CheckRecord {
        mismatches =
                List.copyOf(mismatches.subList(0, Math.min(MISMATCHES_MAX, mismatches.size())));
    }

    /// The summary of a record.
    public enum Verdict {
        /// All replicas were compared, and are equal.
        EQUAL,
        /// Replicas differ.
        DIFFERENT,
        /// No difference is known, but a replica or the state machine's rows were not compared.
        INCOMPLETE
    }

    /// The summary.
    public Verdict verdict() {
        if (!mismatches.isEmpty()) {
            return Verdict.DIFFERENT;
        }
        return last.hasData() && last.skipped().isEmpty() ? Verdict.EQUAL : Verdict.INCOMPLETE;
    }

    /// Adds results that differed at a log time, unless the states were compared in full since.
    public CheckRecord withResults(long stampMicros, List<Mismatch> found) {
        return stampMicros <= clearedMicros
                ? this
                : new CheckRecord(
                        last,
                        clearedMicros,
                        Math.max(differedMicros, stampMicros),
                        Mismatch.union(mismatches, found));
    }

    /// Adds a comparison of the states. Only one of all replicas and their rows ends earlier
    /// mismatches.
    ///
    /// @param isRepaired whether all replicas have just copied one state, so that even rows that
    ///   cannot be scanned are equal
    public CheckRecord withStates(Coverage next, List<Mismatch> found, boolean isRepaired) {
        if (next.stampMicros() <= last.stampMicros()) {
            return this;
        }
        boolean isComplete = next.skipped().isEmpty() && (next.hasData() || isRepaired);
        if (!isComplete) {
            return new CheckRecord(
                    next, clearedMicros, differedMicros, Mismatch.union(found, mismatches));
        }
        List<Mismatch> later =
                differedMicros > next.stampMicros()
                        ? mismatches.stream().filter(one -> one.aspect() == Aspect.RESULTS).toList()
                        : List.of();
        return new CheckRecord(
                next, next.stampMicros(), differedMicros, Mismatch.union(found, later));
    }
}
