package dev.quorate.internal.indexes;

import dev.quorate.query.Budget;
import dev.quorate.types.Bytes;
import java.util.List;

/// The terms of one ordered index at the moment of a query.
///
/// @param mayHaveUnfit false if all its values fit their columns
record LiveTerms(TermLayout layout, boolean mayHaveUnfit, Reader reader) {
    /// See [RecentTerms#read].
    interface Reader {
        List<RecentTerms.Term> read(Bytes from, Bytes to, int max);
    }

    /// Names a row that the index has as null, since the query may never read it (rule X8).
    ///
    /// @throws dev.quorate.query.QueryFailure if that cannot be decoded at all (rule V2)
    void reportUnfit(Budget budget) {
        if (mayHaveUnfit) {
            UnfitValues.report(
                    layout.index(),
                    first(layout.unfit(/* isUnreadable= */ true)),
                    first(layout.unfit(/* isUnreadable= */ false)),
                    budget);
        }
    }

    private String first(IndexTerm start) {
        List<RecentTerms.Term> found =
                reader.read(IndexTerm.rowOf(start.bytes()), IndexTerm.rowBehind(start.bytes()), 1);
        return found.isEmpty() ? "" : TermLayout.descriptionIn(found.getFirst().value());
    }
}
