package dev.quorate.tables;

import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Conditions that a query pushes down to a scan. The query checks all rows that it gets again, so
/// an engine may ignore any of them.
///
/// @param keys only the rows with these different keys are needed; null for any key
/// @param tests only the rows that pass all of them are needed
public record ScanFilter(@Nullable List<String> keys, List<IntegerTest> tests) {
    /// Every row is needed.
    public static final ScanFilter NONE = new ScanFilter(null, List.of());

    /// A condition on a `LONG` column, which null does not pass.
    ///
    /// @param column its position in the scanned table
    public record IntegerTest(int column, LongPredicate passes) {}

    public ScanFilter {
        keys = keys == null ? null : List.copyOf(keys);
        tests = List.copyOf(tests);
    }
}
