package dev.quorate.tables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Only the rows whose value of a column lies in one of some ranges are needed. The query checks
/// all rows that it gets again.
///
/// Of a list, one element lies in them.
///
/// @param column its position in the scanned table
public record ColumnRanges(int column, List<Range> ranges) {
    /// The values between two inclusive bounds, by [Values#compare]; null for no bound.
    public record Range(@Nullable Object least, @Nullable Object most) {}

    public ColumnRanges {
        ranges = List.copyOf(ranges);
    }
}
