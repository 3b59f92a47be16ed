package dev.quorate.internal.tables.relation;

import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Expr;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// The rows of a table that a query reads, for the validation of its views (rule P7).
///
/// @param table has the columns of the filter
public record RowCondition(Table table, Expr filter) {
    /// The form in a [dev.quorate.internal.read.ViewRequest.LastChange].
    public Bytes encode() {
        return filter.writeTo(table.writeTo(new BytesWriter())).finish();
    }

    /// Reads what [#encode] wrote.
    public static RowCondition decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new RowCondition(Table.read(in), Expr.read(in));
    }
}
