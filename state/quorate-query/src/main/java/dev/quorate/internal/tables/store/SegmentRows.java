package dev.quorate.internal.tables.store;

import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.tables.Column;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SortedDocValues;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// Reads the rows of one segment. A column is opened and decoded only when it is used.
public final class SegmentRows implements Indexed.Documents {
    /// Strings are kept decoded if a segment has at most so many.
    private static final int CACHED_STRINGS_MAX = 4_096;

    private final LeafReader segment;
    private final Table table;
    private final @Nullable Reader[] readers;
    private final Map<Integer, Table> declarations = new HashMap<>();
    private @Nullable BinaryDocValues rows;
    private @Nullable SortedDocValues tables;
    private int document = -1;

    public SegmentRows(LeafReader segment, Table table) {
        this.segment = segment;
        this.table = table;
        readers = new @Nullable Reader[table.columns().size()];
    }

    @Override
    public void moveTo(int next) {
        if (next < document) {
            Arrays.fill(readers, null);
            rows = null;
            tables = null;
        }
        document = next;
    }

    @Override
    public @Nullable Object get(int column) {
        try {
            return reader(column).value();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public boolean isNull(int column) {
        try {
            return reader(column) instanceof Numbers numbers
                    ? !numbers.exists()
                    : get(column) == null;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public long getLong(int column) {
        try {
            return ((Numbers) reader(column)).bits();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// The whole row, which is valid until the next move.
    public BytesRef encoded() throws IOException {
        BinaryDocValues values =
                rows == null ? DocValues.getBinary(segment, RowDocuments.ROW) : rows;
        rows = values;
        if (values.docID() != document && !values.advanceExact(document)) {
            throw new IOException("document " + document + " has no row");
        }
        return values.binaryValue();
    }

    /// The table with the columns that the row was written with.
    public Table declaration() throws IOException {
        SortedDocValues values =
                tables == null ? DocValues.getSorted(segment, RowDocuments.TABLE) : tables;
        tables = values;
        if (values.docID() != document && !values.advanceExact(document)) {
            throw new IOException("document " + document + " has no table");
        }
        Table known = declarations.get(values.ordValue());
        if (known == null) {
            known = Table.read(new BytesReader(copyOf(values.lookupOrd(values.ordValue()))));
            declarations.put(values.ordValue(), known);
        }
        return known;
    }

    public Row asWritten() {
        try {
            return new Row(declaration().columns(), Values.decode(copyOf(encoded())));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public static Bytes copyOf(BytesRef bytes) {
        return Bytes.wrap(
                Arrays.copyOfRange(bytes.bytes, bytes.offset, bytes.offset + bytes.length));
    }

    private Reader reader(int position) throws IOException {
        Reader reader = readers[position];
        if (reader == null) {
            reader = open(table.columns().get(position));
            readers[position] = reader;
        }
        return reader;
    }

    private Reader open(Column column) throws IOException {
        String field = LuceneFields.name(table, column);
        if (column.type() == ValueType.DECIMAL) {
            return decimals(column);
        }
        if (RowDocuments.isNumber(column)) {
            return new Numbers(column, DocValues.getNumeric(segment, field));
        }
        if (RowDocuments.isSorted(column)) {
            return new Strings(DocValues.getSorted(segment, field));
        }
        return () -> {
            int position =
                    column.name().equals(Column.KEY) ? 0 : declaration().columns().indexOf(column);
            BytesRef row = encoded();
            return position < 0
                    ? null
                    : Values.readAt(ByteBuffer.wrap(row.bytes, row.offset, row.length), position);
        };
    }

    /// Each scale that a decimal column was written with has a field of its own.
    private Reader decimals(Column column) throws IOException {
        Numbers usual =
                new Numbers(
                        column, DocValues.getNumeric(segment, LuceneFields.name(table, column)));
        return () -> usual.exists() ? usual.value() : rescaled(column);
    }

    private @Nullable BigDecimal rescaled(Column column) throws IOException {
        List<Column> written = declaration().columns();
        for (int i = 0; i < written.size(); i++) {
            if (written.get(i).size() != column.size()
                    && written.get(i).name().equals(column.name())) {
                BytesRef row = encoded();
                if (Values.readAt(ByteBuffer.wrap(row.bytes, row.offset, row.length), i)
                        instanceof BigDecimal number) {
                    if (number.stripTrailingZeros().scale() > column.size()) {
                        throw TableEvolution.mismatch(
                                declaration(),
                                table,
                                "a value has more digits than " + column.describe());
                    }
                    return number.setScale(column.size(), RoundingMode.UNNECESSARY);
                }
            }
        }
        return null;
    }

    private interface Reader {
        @Nullable Object value() throws IOException;
    }

    private final class Numbers implements Reader {
        private final Column column;
        private final NumericDocValues values;
        private int at = -1;
        private boolean exists;
        private long bits;

        Numbers(Column column, NumericDocValues values) {
            this.column = column;
            this.values = values;
        }

        boolean exists() throws IOException {
            if (at != document) {
                at = document;
                exists = values.advanceExact(document);
                bits = exists ? values.longValue() : 0;
            }
            return exists;
        }

        long bits() throws IOException {
            return exists() ? bits : 0;
        }

        @Override
        public @Nullable Object value() throws IOException {
            if (!exists()) {
                return null;
            }
            if (column.type() == ValueType.LONG) {
                return bits;
            }
            if (column.type() == ValueType.DOUBLE) {
                return Double.longBitsToDouble(bits);
            }
            return column.type() == ValueType.DECIMAL
                    ? BigDecimal.valueOf(bits, column.size())
                    : (Object) (bits != 0);
        }
    }

    private final class Strings implements Reader {
        private final SortedDocValues values;
        private final @Nullable String[] cache;
        private int at = -1;
        private @Nullable String value;

        Strings(SortedDocValues values) {
            this.values = values;
            cache =
                    new @Nullable
                            String
                            [values.getValueCount() <= CACHED_STRINGS_MAX
                                    ? values.getValueCount()
                                    : 0];
        }

        @Override
        public @Nullable Object value() throws IOException {
            if (at != document) {
                at = document;
                value = values.advanceExact(document) ? lookUp(values.ordValue()) : null;
            }
            return value;
        }

        private String lookUp(int ordinal) throws IOException {
            String known = ordinal < cache.length ? cache[ordinal] : null;
            if (known == null) {
                known = values.lookupOrd(ordinal).utf8ToString();
                if (ordinal < cache.length) {
                    cache[ordinal] = known;
                }
            }
            return known;
        }
    }
}
