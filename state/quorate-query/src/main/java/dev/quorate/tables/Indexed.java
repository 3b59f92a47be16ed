package dev.quorate.tables;

import dev.quorate.query.Budget;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.util.FixedBitSet;

/// An engine's view that is a Lucene index. Text, HNSW and spatial searches read the fields of
/// [dev.quorate.internal.tables.LuceneFields#addSearchable].
public interface Indexed {
    /// The index, which the view keeps open.
    IndexReader reader();

    /// The view in which one column is searched; called first. It lasts as long as this one.
    ///
    /// @param table has only the columns that the query needs
    /// @throws dev.quorate.query.QueryFailure if the column has no complete index
    default Indexed forSearch(Table table, Column column, VShardSet vshards, Budget budget)
            throws IOException {
        return this;
    }

    /// Like [#forSearch] for columns that share their documents, but the view may lack rows that
    /// fail a filter. So a search need not index the recent writes of other tenants. The caller
    /// [releases][#release] it.
    default Indexed forRows(
            Table table,
            List<Column> columns,
            Predicate<RowValues> filter,
            VShardSet vshards,
            Budget budget)
            throws IOException {
        return forSearch(table, columns.getFirst(), vshards, budget);
    }

    /// Ends the use of a view from [#forRows].
    default void release() {}

    /// Checks that the rows in these vShards are indexed as a table declares; called before a
    /// search.
    ///
    /// @throws dev.quorate.query.QueryFailure if they are not
    default void requireReadable(Table table, VShardSet vshards) throws IOException {}

    /// The live documents of a segment that are rows of a table in these vShards. The caller does
    /// not change the set; statistics are cached for as long as the same one is returned.
    FixedBitSet documents(LeafReaderContext segment, Table table, VShardSet vshards)
            throws IOException;

    /// Like [#documents], but it may leave out the rows outside some ranges.
    default FixedBitSet candidates(
            LeafReaderContext segment, Table table, VShardSet vshards, List<ColumnRanges> ranges)
            throws IOException {
        return documents(segment, table, vshards);
    }

    /// Reads the rows of a segment.
    ///
    /// @param table has only the columns that the query needs, in the order of the cursor
    Documents rows(LeafReaderContext segment, Table table) throws IOException;

    /// The row of one document.
    interface Documents extends RowValues {
        /// Moves to a document that is not before the present one.
        void moveTo(int document);
    }
}
