package dev.quorate.internal.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entity.Entity;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.tables.TermFormat;
import dev.quorate.tables.Column;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ColumnIndexTest {
    /// Rule X15: the fingerprint begins the comparison, and the hash makes it replace the terms.
    @Test
    void anotherAnalyzerChangesTheFingerprintAndEachDocumentsHash() {
        TableDefinition table =
                TableDefinition.of(
                                Entity.of("note", "some words").type(),
                                null,
                                List.of(Column.foldedText("value")))
                        .indexed(List.of("value"));
        ColumnIndex own = ColumnIndex.of(table).getFirst();
        ColumnIndex other =
                new ColumnIndex(
                        table, own.columns(), own.field(), 1, own.filters(), own.columnNames());
        KeyMarks.Frozen marks = new KeyMarks.Frozen(new GroupId(1), Map.of(), 0, 0);
        StoredRow row = new StoredRow(table, "key", EntityHead.ABSENT);

        assertThat(own.termFormat()).isEqualTo(TermFormat.of(Column.Search.FOLDED));
        assertThat(other.fingerprint(marks)).isNotEqualTo(own.fingerprint(marks));
        assertThat(other.entryOf(row, (_, _, _) -> {}).hash())
                .isNotEqualTo(own.entryOf(row, (_, _, _) -> {}).hash());
    }
}
