package dev.quorate.internal.tables;

import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.Table;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.search.DocIdSet;
import org.jspecify.annotations.Nullable;

/// The view of a search whose documents also have the values of some other columns, so that it
/// filters without reading rows (rule P5).
public interface FilteredIndex extends Indexed {
    /// The documents that some conditions leave.
    ///
    /// @param used each limits a column to single values
    /// @param isCompared whether the running program has derived or compared these values
    /// @param segments by their position in the reader
    record Narrowed(List<ColumnRanges> used, boolean isCompared, List<DocIdSet> segments) {}

    /// The live documents in some vShards that meet those conditions for which they have the
    /// values; null if there is no such condition.
    @Nullable Narrowed narrow(Table table, VShardSet vshards, List<ColumnRanges> ranges)
            throws IOException;
}
