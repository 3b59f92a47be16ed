package dev.quorate.indexes.replica;

import dev.quorate.kv.keyspace.KeyMarks;
import dev.quorate.tables.Column;
import dev.quorate.tables.LuceneFields;
import dev.quorate.tables.Table;
import dev.quorate.tables.Values;
import dev.quorate.tables.store.RowDocuments;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Hash64;
import java.nio.ByteBuffer;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.Term;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.NumericUtils;

/// The index of one column: a Lucene document for each entity in which it is not null. Columns have
/// documents of their own, so one is added or changed without the others.
///
/// @param field names it in Lucene
record ColumnIndex(TableDefinition table, Column column, String field) {
    /// The term that all documents of an index have, and their doc values.
    static final String INDEX = "index";

    static final String KEY = "key";
    static final String HASH = "hash";

    /// Longer values share the term of their start.
    private static final int TERM_BYTES_MAX = 512;

    ColumnIndex(TableDefinition table, Column column) {
        this(table, column, table.fieldOf(column));
    }

    String name() {
        return table.nameOf(column);
    }

    /// What a stored index must have been built with (rules X5 and X10).
    String fingerprint(KeyMarks.Frozen marks) {
        return table.type().version()
                + " "
                + table.initialHash()
                + " "
                + marks.ids().get(table.type().name())
                + " "
                + table.classesHash();
    }

    /// Names the progress of its comparison in the background, beside that of its build.
    String auditField() {
        return "audit " + field;
    }

    /// Whether filters can use it.
    boolean isOrdered() {
        return column.search() == Column.Search.NONE;
    }

    Term idOf(String key) {
        return RowDocuments.id(field, key);
    }

    static long hashOf(Object value) {
        return Hash64.of(Values.write(new BytesWriter(), value).finish());
    }

    Document documentOf(String key, Object value) {
        Document document = new Document();
        document.add(new StringField(RowDocuments.ID, idOf(key).bytes(), Field.Store.NO));
        document.add(
                new StringField(
                        RowDocuments.PART,
                        RowDocuments.part(Table.vshardOf(key).value(), field),
                        Field.Store.NO));
        document.add(new StringField(INDEX, field, Field.Store.NO));
        document.add(new BinaryDocValuesField(KEY, new BytesRef(key)));
        document.add(new NumericDocValuesField(HASH, hashOf(value)));
        if (!isOrdered()) {
            LuceneFields.addSearchable(document, field, column, value);
        } else if (column.type().isOrdered()) {
            document.add(new StringField(field, termOf(value), Field.Store.NO));
        }
        return document;
    }

    /// Bytes that never sort against [Values#compare]. Different values may share them, since each
    /// hit is checked against its row.
    static BytesRef termOf(Object value) {
        return switch (value) {
            case Number number -> {
                byte[] term = new byte[Long.BYTES];
                NumericUtils.longToSortableBytes(
                        NumericUtils.doubleToSortableLong(number.doubleValue() + 0.0), term, 0);
                yield new BytesRef(term);
            }
            case String text -> {
                int length = Math.min(text.length(), TERM_BYTES_MAX / Character.BYTES);
                ByteBuffer term = ByteBuffer.allocate(length * Character.BYTES);
                term.asCharBuffer().put(text, 0, length);
                yield new BytesRef(term.array());
            }
            case Boolean truth -> new BytesRef(new byte[] {(byte) (truth ? 1 : 0)});
            default ->
                    new BytesRef(
                            ((Bytes) value).toByteArray(),
                            0,
                            Math.min(((Bytes) value).length(), TERM_BYTES_MAX));
        };
    }
}
