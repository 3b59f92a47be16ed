package dev.quorate.internal.raft;

import dev.quorate.types.LogPosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a replica's log on stable storage, as it is at a start. The entries stay there
/// until they are needed ([RaftEffect.ReadLog]), so that a restart uses little memory.
///
/// @param hardState term, vote and promised lease
/// @param compacted the last position removed by compaction or replaced by a snapshot;
///   [LogPosition#ZERO] for a log that begins at index 1
/// @param terms the first remaining entry of each term, in log order
/// @param lastIndex the last entry of the log, or the compacted index if there is none
/// @param lastStampMicros log time of the last entry, or of the snapshot if no entry follows it;
///   `0` for a new log
/// @param configurations in log order: the one in force at `compacted` (unless the log begins at
///   index 1), then those in the remaining entries
/// @param installing a snapshot whose installation has begun but not ended (rule R4)
/// @param compactedStampMicros log time at `compacted` if a snapshot ended there, else `0`
public record Restored(
        HardState hardState,
        LogPosition compacted,
        List<TermStart> terms,
        long lastIndex,
        long lastStampMicros,
        List<Configured> configurations,
        @Nullable SnapshotMeta installing,
        long compactedStampMicros) {
    /// Entries from `index` up to the next start have this term.
    public record TermStart(long term, long index) {}

    /// This configuration is in force from `index` up to the next one.
    public record Configured(long index, Configuration configuration) {}

    /// The state of a new replica.
    public static final Restored NOTHING =
            new Restored(HardState.INITIAL, LogPosition.ZERO, List.of(), 0, 0, List.of(), null);

    /// A log that does not begin after a snapshot.
    public Restored(
            HardState hardState,
            LogPosition compacted,
            List<TermStart> terms,
            long lastIndex,
            long lastStampMicros,
            List<Configured> configurations,
            @Nullable SnapshotMeta installing) {
        this(
                hardState,
                compacted,
                terms,
                lastIndex,
                lastStampMicros,
                configurations,
                installing,
                0);
    }

    public Restored {
        terms = List.copyOf(terms);
        configurations = List.copyOf(configurations);
        if (lastIndex < compacted.index()
                || (lastIndex > compacted.index() && terms.isEmpty())
                || (!terms.isEmpty() && terms.getFirst().index() != compacted.index() + 1)) {
            throw new IllegalArgumentException(
                    "invalid log: %s to %d, terms %s".formatted(compacted, lastIndex, terms));
        }
        if (compacted.index() > 0
                && (configurations.isEmpty()
                        || configurations.getFirst().index() > compacted.index())) {
            throw new IllegalArgumentException(
                    "the configuration at the beginning of the log, " + compacted + ", is missing");
        }
    }
}
