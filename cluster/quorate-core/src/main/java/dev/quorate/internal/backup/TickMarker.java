package dev.quorate.internal.backup;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What an [ArchiveTick] leaves among a group's recorded changes. A replica that returns it has the
/// same log up to that entry as every other replica that did (rule A7).
///
/// @param closedMicros all changes up to this log time precede it
/// @param index of the tick's entry
/// @param stampMicros log time of that entry
/// @param mark a number for the segment to list; 0 for none
public record TickMarker(long closedMicros, long index, long stampMicros, long mark) {
    /// The marker as a change without a row. Its time keeps it until a later segment is stored.
    public RowChange asChange() {
        return new RowChange(
                closedMicros + 1,
                Bytes.EMPTY,
                new BytesWriter().i64(index).i64(stampMicros).i64(mark).finish());
    }

    /// The marker in a recorded change; null for that of a row.
    public static @Nullable TickMarker in(RowChange change) {
        if (!change.row().isEmpty()) {
            return null;
        }
        BytesReader in = new BytesReader(Objects.requireNonNull(change.value()));
        return new TickMarker(change.micros() - 1, in.i64(), in.i64(), in.i64());
    }
}
