package dev.quorate.query;

import java.util.List;

/// How a query has read a table of entities.
///
/// @param index the column whose index has chosen the rows; `_key` for given keys; empty for a scan
///   of all rows
/// @param rows how many stored entities or elements were read
/// @param unfit names a stored value that does not fit its column, and was read as null; empty for
///   none
public record TableScan(String table, String index, long rows, String unfit) {
    /// Adds a scan to others, of which at most one has the same table and index.
    public static void add(List<TableScan> sums, TableScan next) {
        for (int i = 0; i < sums.size(); i++) {
            TableScan known = sums.get(i);
            if (known.table.equals(next.table) && known.index.equals(next.index)) {
                sums.set(
                        i,
                        new TableScan(
                                next.table,
                                next.index,
                                known.rows + next.rows,
                                known.unfit.isEmpty() ? next.unfit : known.unfit));
                return;
            }
        }
        sums.add(next);
    }
}
