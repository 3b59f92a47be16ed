package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.TermFormat;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.internal.types.Hash64;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.ValueType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.Term;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// One index of a table, with a Lucene document for each entity. Indexes have documents of their
/// own, so one is added or changed without the others. There are three kinds:
///
/// - An ordered one has an [IndexTerm] for each direction, also for null.
/// - That of a vector, a shape or a text has no document for null.
/// - All folded texts of a table share one, so that a search finds words in any of them.
///
/// @param field names it in Lucene
/// @param termFormat of its texts, see [TermFormat]; 0 if it has none
record ColumnIndex(TableDefinition table, List<Column> columns, String field, long termFormat) {
    ColumnIndex(TableDefinition table, List<Column> columns, String field) {
        this(table, columns, field, TermFormat.of(columns.getFirst().search()));
    }

    /// The term that all documents of an index have, and their doc values.
    static final String INDEX = "index";

    static final String KEY = "key";
    static final String HASH = "hash";

    /// The term of the documents with a value that does not fit, and the description of that value.
    static final String UNFIT = "unfit";

    /// Changes the hashes of ordered indexes, so that a comparison replaces terms of another
    /// format.
    private static final long TERM_FORMAT = 2;

    /// What an index has of one entity.
    ///
    /// @param unfit describes a value that reads as null; empty for none
    record Entry(Tuple values, String unfit, boolean isUnreadable, long hash) {}

    /// The indexes of a table.
    static List<ColumnIndex> of(TableDefinition table) {
        List<ColumnIndex> all = new ArrayList<>();
        List<Column> folded = new ArrayList<>();
        for (List<Column> columns : table.indexed()) {
            if (columns.getFirst().search() == Column.Search.FOLDED) {
                folded.addAll(columns);
            } else {
                all.add(new ColumnIndex(table, columns, fieldsOf(table, columns)));
            }
        }
        if (!folded.isEmpty()) {
            folded.sort(Comparator.comparing(Column::name));
            all.add(
                    new ColumnIndex(
                            table, List.copyOf(folded), table.declared().name() + " folded texts"));
        }
        return all;
    }

    private static String fieldsOf(TableDefinition table, List<Column> columns) {
        return columns.stream()
                .map(one -> LuceneFields.name(table.declared(), one))
                .collect(Collectors.joining(" + "));
    }

    /// Whether an ordered index can have a column.
    static boolean hasTerms(Column column) {
        return column.search() == Column.Search.NONE && column.element().type().isOrdered();
    }

    /// Names it in receipts.
    String columnNames() {
        return columns.stream().map(Column::name).collect(Collectors.joining(","));
    }

    String name() {
        return table.declared().name() + "." + columnNames();
    }

    /// What a stored index must have been built with (rules X5, X10 and X15).
    String fingerprint(KeyMarks.Frozen marks) {
        long code = table.classesHash() + termFormat;
        for (Column column : columns) {
            code = Hash64.of(code, column.name().hashCode());
            if (table.contents().get(column.name()) instanceof Computation computed) {
                code = Hash64.of(code, computed.codeHash());
            }
        }
        return table.type().version()
                + " "
                + table.initialHash()
                + " "
                + marks.ids().get(table.type().name())
                + " "
                + code;
    }

    /// Names the progress of its comparison in the background, beside that of its build.
    String auditField() {
        return "audit " + field;
    }

    /// The field of its terms in one direction.
    String termField(boolean isDescending) {
        return field + (isDescending ? " descending" : " ascending");
    }

    /// Whether filters and orders can use it.
    boolean isOrdered() {
        return hasTerms(columns.getFirst());
    }

    /// Whether an entity may have several terms.
    boolean hasList() {
        return columns.stream().anyMatch(one -> one.type() == ValueType.LIST);
    }

    Term idOf(String key) {
        return RowDocuments.id(field, key);
    }

    /// Null if the entity has no document.
    ///
    /// @param row null if it is not stored
    @Nullable Entry entryOf(@Nullable StoredRow row, StoredRow.Unfit unfit) {
        if (row == null) {
            return null;
        }
        List<String> causes = new ArrayList<>(0);
        boolean[] isUnreadable = {false};
        StoredRow.Unfit noting =
                (one, column, cause) -> {
                    causes.add(UnfitValues.describe(one, cause));
                    isUnreadable[0] |= column.isEmpty();
                    unfit.found(one, column, cause);
                };
        Tuple values = Tuple.copyOf(i -> row.get(columns.get(i), noting), columns.size());
        if (!isOrdered() && causes.isEmpty() && isAllNull(values)) {
            return null;
        }
        long hash = Hash64.of(values.encode());
        hash = isOrdered() ? Hash64.of(hash, TERM_FORMAT) : hash + termFormat;
        return causes.isEmpty()
                ? new Entry(values, "", /* isUnreadable= */ false, hash)
                : new Entry(
                        values,
                        causes.getFirst(),
                        isUnreadable[0],
                        isUnreadable[0] ? -hash : ~hash);
    }

    /// Takes the place of the index's field in [#UNFIT], for a row that cannot be decoded.
    String unreadableTerm() {
        return "unreadable " + field;
    }

    private static boolean isAllNull(Tuple values) {
        return IntStream.range(0, values.width()).allMatch(values::isNull);
    }

    Document documentOf(String key, Entry entry) {
        Document document = new Document();
        document.add(new StringField(RowDocuments.ID, idOf(key).bytes(), Field.Store.NO));
        document.add(new StringField(INDEX, field, Field.Store.NO));
        document.add(new NumericDocValuesField(HASH, entry.hash()));
        if (!entry.unfit().isEmpty()) {
            document.add(
                    new StringField(
                            UNFIT,
                            entry.isUnreadable() ? unreadableTerm() : field,
                            Field.Store.NO));
            document.add(new BinaryDocValuesField(UNFIT, new BytesRef(entry.unfit())));
        }
        if (!isOrdered() || !entry.unfit().isEmpty()) {
            document.add(new BinaryDocValuesField(KEY, new BytesRef(key)));
        }
        if (isOrdered()) {
            addTerms(document, key, entry.values(), IndexTerm.empty(/* isDescending= */ false), 0);
            if (columns.size() > 1 || !hasList()) {
                addTerms(
                        document,
                        key,
                        entry.values(),
                        IndexTerm.empty(/* isDescending= */ true),
                        0);
            }
        } else if (!isAllNull(entry.values())) {
            document.add(
                    new StringField(
                            RowDocuments.PART,
                            RowDocuments.part(Table.vshardOf(key).value(), field),
                            Field.Store.NO));
            for (int i = 0; i < columns.size(); i++) {
                Object value = entry.values().get(i);
                if (value != null) {
                    LuceneFields.addSearchable(
                            document,
                            LuceneFields.name(table.declared(), columns.get(i)),
                            columns.get(i),
                            value);
                }
            }
        }
        return document;
    }

    /// A list has a term for each element; an empty one counts as null.
    private void addTerms(
            Document document, String key, Tuple values, IndexTerm start, int column) {
        if (column == columns.size()) {
            document.add(
                    new StringField(
                            termField(start.isDescending()), start.withKey(key), Field.Store.NO));
            return;
        }
        Object value = values.get(column);
        List<?> elements =
                value instanceof List<?> list
                        ? (list.isEmpty() ? Collections.singletonList(null) : list)
                        : Collections.singletonList(value);
        for (Object element : elements) {
            addTerms(document, key, values, start.with(columns.get(column), element), column + 1);
        }
    }
}
