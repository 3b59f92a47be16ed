package dev.quorate.internal.tables.store;

import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.SortedDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.PrefixQuery;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.jspecify.annotations.Nullable;

/// How a row is a Lucene document; `docs/formats/query.md` lists the fields.
public final class RowDocuments {
    /// The vShard in two bytes, the table, a zero byte, and the key.
    public static final String ID = "id";

    /// Like [#ID], without the key.
    public static final String PART = "part";

    public static final String TABLE = "table";
    static final String ROW = "row";

    private RowDocuments() {}

    /// The start of all terms of a vShard.
    public static BytesRef prefix(int vshard) {
        return new BytesRef(new byte[] {(byte) (vshard >> Byte.SIZE), (byte) vshard});
    }

    /// The vShard of a term in [#ID] or [#PART].
    public static int vshardOf(BytesRef term) {
        return (term.bytes[term.offset] & 0xff) << Byte.SIZE | (term.bytes[term.offset + 1] & 0xff);
    }

    /// The term in [#PART].
    public static BytesRef part(int vshard, String table) {
        return term(vshard, table + '\0');
    }

    /// The term in [#ID].
    public static Term id(String table, String key) {
        return new Term(ID, term(Table.vshardOf(key).value(), table + '\0' + key));
    }

    private static BytesRef term(int vshard, String text) {
        BytesRefBuilder term = new BytesRefBuilder();
        term.append(prefix(vshard));
        term.append(new BytesRef(text));
        return term.toBytesRef();
    }

    /// Whether a column has doc values of its own; others are read from the whole row.
    static boolean isNumber(Column column) {
        return column.type().isNumeric() || column.type() == ValueType.BOOLEAN;
    }

    static boolean isSorted(Column column) {
        return column.type() == ValueType.STRING
                && column.search() == Column.Search.NONE
                && !column.name().equals(Column.KEY);
    }

    /// Finds stored rows, after all earlier changes.
    public interface Lookup {
        RowWalk.@Nullable Stored find(String table, String key) throws IOException;
    }

    public static void apply(TableChange change, IndexWriter writer, Lookup stored)
            throws IOException {
        switch (change) {
            case TableChange.Put put -> put(put, writer);
            case TableChange.Delete(String table, List<String> keys) ->
                    writer.deleteDocuments(
                            keys.stream().map(key -> id(table, key)).toArray(Term[]::new));
            case TableChange.Merge(Table table, List<Bytes> rows) -> {
                for (Bytes row : rows) {
                    put(merged(table, row, stored.find(table.name(), keyOf(row))), writer);
                }
            }
            case TableChange.Clear(VShardId vshard, String table) ->
                    writer.deleteDocuments(new Term(PART, part(vshard.value(), table)));
            case TableChange.Floor _, TableChange.Declare _, TableChange.Expect _ -> {}
            case TableChange.Purge(TableChange.Floor below) -> {
                if (below.least() > Long.MIN_VALUE) {
                    String field =
                            LuceneFields.name(
                                    new Table(below.table(), List.of(), ""),
                                    Column.integer(below.column()));
                    writer.deleteDocuments(
                            new BooleanQuery.Builder()
                                    .add(
                                            new TermQuery(
                                                    new Term(
                                                            PART,
                                                            part(
                                                                    below.vshard().value(),
                                                                    below.table()))),
                                            BooleanClause.Occur.FILTER)
                                    .add(
                                            NumericDocValuesField.newSlowRangeQuery(
                                                    field, Long.MIN_VALUE, below.least() - 1),
                                            BooleanClause.Occur.FILTER)
                                    .build());
                }
            }
        }
    }

    public static String keyOf(Bytes row) {
        return (String) Objects.requireNonNull(Values.readAt(row.asBuffer(), 0));
    }

    /// A row, followed by the other columns of the one that it replaces.
    private static TableChange.Put merged(Table table, Bytes row, RowWalk.@Nullable Stored old) {
        if (old == null) {
            return new TableChange.Put(table, List.of(row));
        }
        Map<String, Column> columns = TableEvolution.byName(table);
        BytesWriter values = new BytesWriter().raw(row.toByteArray(), row.length());
        Tuple kept = Values.decode(old.row());
        for (int i = 0; i < kept.width(); i++) {
            Column column = old.table().columns().get(i);
            if (columns.putIfAbsent(column.name(), column) == null) {
                Values.write(values, kept.get(i));
            }
        }
        return new TableChange.Put(
                new Table(table.name(), List.copyOf(columns.values()), table.placement()),
                List.of(values.finish()));
    }

    /// A reader at the row with a key; null if there is none.
    public static @Nullable SegmentRows find(IndexReader index, Table table, String key)
            throws IOException {
        Term id = id(table.name(), key);
        for (LeafReaderContext leaf : index.leaves()) {
            PostingsEnum documents = leaf.reader().postings(id, PostingsEnum.NONE);
            Bits live = leaf.reader().getLiveDocs();
            while (documents != null && documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                if (live == null || live.get(documents.docID())) {
                    SegmentRows row = new SegmentRows(leaf.reader(), table);
                    row.moveTo(documents.docID());
                    return row;
                }
            }
        }
        return null;
    }

    public static void remove(VShardId vshard, IndexWriter writer) throws IOException {
        writer.deleteDocuments(new PrefixQuery(new Term(PART, prefix(vshard.value()))));
    }

    private static void put(TableChange.Put put, IndexWriter writer) throws IOException {
        Table table = put.table();
        Field declaration =
                new SortedDocValuesField(
                        TABLE,
                        new BytesRef(table.writeTo(new BytesWriter()).finish().toByteArray()));
        List<String> fields =
                table.columns().stream().map(column -> LuceneFields.name(table, column)).toList();
        for (Bytes encoded : put.rows()) {
            Tuple row = Values.decode(encoded);
            Term id = id(table.name(), (String) Objects.requireNonNull(row.get(0)));
            Document document = new Document();
            document.add(new StringField(ID, id.bytes(), Field.Store.NO));
            document.add(
                    new StringField(
                            PART, part(vshardOf(id.bytes()), table.name()), Field.Store.NO));
            document.add(declaration);
            document.add(new BinaryDocValuesField(ROW, new BytesRef(encoded.toByteArray())));
            for (int i = 1; i < row.width(); i++) {
                Object value = row.get(i);
                if (value != null) {
                    add(document, fields.get(i), table.columns().get(i), value);
                }
            }
            writer.updateDocument(id, document);
        }
    }

    private static void add(Document document, String field, Column column, Object value) {
        if (isNumber(column)) {
            document.add(
                    new NumericDocValuesField(
                            field,
                            switch (value) {
                                case Double number -> Double.doubleToLongBits(number);
                                case BigDecimal number -> number.unscaledValue().longValueExact();
                                case Boolean truth -> truth ? 1 : 0;
                                default -> (Long) value;
                            }));
        } else if (isSorted(column)) {
            document.add(new SortedDocValuesField(field, new BytesRef((String) value)));
        } else {
            LuceneFields.addSearchable(document, field, column, value);
        }
    }
}
