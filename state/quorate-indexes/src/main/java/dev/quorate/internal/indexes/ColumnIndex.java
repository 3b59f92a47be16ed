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
import java.util.Comparator;
import java.util.List;
import java.util.Set;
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

/// One index of a table, with an entry for each entity. Indexes have entries of their own, so one
/// is added or changed without the others. There are three kinds:
///
/// - An ordered one is rows of the engine, also for null: see [TermLayout].
/// - That of a vector, a shape or a text is Lucene documents, and has none for null.
/// - All folded texts of a table share one, so that a search finds words in any of them.
///
/// @param field names it in its store
/// @param termFormat of its texts, see [TermFormat]; 0 if it has none
/// @param filters the further columns whose values the documents of a text have (rule P5)
/// @param columnNames names it in receipts
record ColumnIndex(
        TableDefinition table,
        List<Column> columns,
        String field,
        long termFormat,
        List<Column> filters,
        String columnNames) {
    ColumnIndex(TableDefinition table, List<Column> columns, String field) {
        this(
                table,
                columns,
                field,
                TermFormat.of(columns.getFirst().search()),
                isText(columns.getFirst()) ? filtersOf(table) : List.of(),
                columns.stream().map(Column::name).collect(Collectors.joining(",")));
    }

    /// The term that all documents of an index have, and their doc values.
    static final String INDEX = "index";

    static final String KEY = "key";
    static final String HASH = "hash";

    /// The term of the documents with a value that does not fit, and the description of that value.
    static final String UNFIT = "unfit";

    private static final Set<ValueType> FILTER_TYPES =
            Set.of(ValueType.STRING, ValueType.LONG, ValueType.BOOLEAN, ValueType.BYTES);

    /// What an index has of one entity.
    ///
    /// @param values of its columns, and then of its filters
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

    private static boolean isText(Column column) {
        return column.type() == ValueType.STRING && column.search() != Column.Search.NONE;
    }

    /// The first columns of the ordered indexes, as far as they may name a tenant. Each change of
    /// one indexes the texts again, so times and amounts are left out.
    private static List<Column> filtersOf(TableDefinition table) {
        return table.indexed().stream()
                .map(List::getFirst)
                .filter(one ->
                        hasTerms(one) && FILTER_TYPES.contains(one.type()) && !table.hasNanos(one))
                .distinct()
                .sorted(Comparator.comparing(Column::name))
                .toList();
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

    String name() {
        return table.declared().name() + "." + columnNames();
    }

    /// What a stored index must have been built with (rules X5, X10 and X15).
    String fingerprint(KeyMarks.Frozen marks) {
        long code = table.classesHash() + termFormat;
        for (int i = 0; i < width(); i++) {
            Column column = columnAt(i);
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

    /// The field of the values of one of its filters.
    String filterField(Column filter) {
        return field + " where " + LuceneFields.name(table.declared(), filter);
    }

    /// The number of values in an entry.
    private int width() {
        return columns.size() + filters.size();
    }

    private Column columnAt(int position) {
        return position < columns.size()
                ? columns.get(position)
                : filters.get(position - columns.size());
    }

    /// Whether filters and orders can use it.
    boolean isOrdered() {
        return hasTerms(columns.getFirst());
    }

    /// Whether an entity may have several terms.
    boolean hasList() {
        for (Column column : columns) {
            if (column.type() == ValueType.LIST) {
                return true;
            }
        }
        return false;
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
        // the ordered index of a filter reports its values that do not fit
        Tuple values =
                Tuple.copyOf(
                                i ->
                                        row.get(
                                                columnAt(i),
                                                i < columns.size() ? noting : (_, _, _) -> {}),
                                width())
                        .withNanos(i -> table.hasNanos(columnAt(i)) ? row.nanosOf(columnAt(i)) : 0);
        if (!isOrdered() && causes.isEmpty() && isAllNull(values)) {
            return null;
        }
        long hash = Hash64.of(values.encode()) + termFormat;
        for (int i = 0; i < width(); i++) {
            if (i >= columns.size()) {
                hash = Hash64.of(hash, columnAt(i).name().hashCode());
            } else if (table.hasNanos(columns.get(i))) {
                hash = Hash64.of(hash, values.nanosOf(i));
            }
        }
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

    private boolean isAllNull(Tuple values) {
        return IntStream.range(0, columns.size()).allMatch(values::isNull);
    }

    /// For an index that is not ordered.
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
        document.add(new BinaryDocValuesField(KEY, new BytesRef(key)));
        if (!isAllNull(entry.values())) {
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
            for (int i = columns.size(); i < width(); i++) {
                document.add(
                        new StringField(
                                filterField(columnAt(i)),
                                IndexTerm.EMPTY.with(columnAt(i), entry.values().get(i)).bytes(),
                                Field.Store.NO));
            }
        }
        return document;
    }
}
