package dev.quorate.internal.tables;

import dev.quorate.tables.Tuple;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Only the first rows of an order are needed. An engine may leave out those before `after`, and
/// those behind `last`. It may list the others in any order, since the query sorts them.
///
/// @param keys the start of the order; null comes last in both directions
/// @param after the row that precedes the needed ones; null for none
/// @param last the last of the best `limit` rows so far; null while there are fewer
public record FirstRows(
        List<Key> keys, long limit, @Nullable Tuple after, Supplier<@Nullable Tuple> last) {
    /// The order is not known.
    public static final FirstRows ANY = new FirstRows(List.of(), Long.MAX_VALUE, null, () -> null);

    /// One key of the order. That of a time may be followed by a second one for its column, whose
    /// values are [ComponentValues#exactMillis].
    ///
    /// @param column its position in the scanned table
    /// @param position its position in `after` and `last`
    public record Key(int column, int position, boolean isDescending) {}
}
