package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.types.Hash64;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// The rows of one ordered index in one replica (rule P1). They follow [Rows#indexes], which is
/// itself the row of the [IndexState].
///
/// ```text
/// index:8  0  vshard:2  key   entry:       hash:8 list of the entity's other rows, from their kind on
/// index:8  1  term            ascending:   vshard:2 values
/// index:8  2  term            descending:  vshard:2 values
/// index:8  3  term of a key   unfit:       vshard:2 description
/// index:8  4  term of a key   unreadable:  vshard:2 description
/// ```
///
/// The values are a [Tuple] and the nanoseconds of each integer, or are missing if the term is not
/// exact.
record TermLayout(ColumnIndex index, Bytes prefix) {
    private static final byte ENTRY = 0;
    private static final byte ASCENDING = 1;
    private static final byte DESCENDING = 2;
    private static final byte UNFIT = 3;
    private static final byte UNREADABLE = 4;

    TermLayout(GroupId group, ColumnIndex index) {
        this(index, behind(Rows.indexes(group)).i64(Hash64.of(Bytes.utf8(index.field()))).finish());
    }

    private static BytesWriter behind(Bytes start) {
        return new BytesWriter().raw(start.toByteArray(), start.length());
    }

    private IndexTerm startOf(byte kind) {
        byte[] start = new byte[prefix.length() + 1];
        prefix.copyTo(start, 0);
        start[prefix.length()] = kind;
        return new IndexTerm(new BytesRef(start), kind == DESCENDING, /* isExact= */ true);
    }

    /// The start of all terms in a direction.
    IndexTerm terms(boolean isDescending) {
        return startOf(isDescending ? DESCENDING : ASCENDING);
    }

    /// The start of the keys with a value that does not fit, or that cannot be decoded at all.
    IndexTerm unfit(boolean isUnreadable) {
        return startOf(isUnreadable ? UNREADABLE : UNFIT);
    }

    Bytes entry(String key) {
        return entryFrom(Table.vshardOf(key).value(), Bytes.utf8(key));
    }

    /// The start of the entries of a vShard from a key on.
    Bytes entryFrom(int vshard, Bytes key) {
        return withVShard(behind(prefix).u8(ENTRY), vshard)
                .raw(key.toByteArray(), key.length())
                .finish();
    }

    private static BytesWriter withVShard(BytesWriter out, int vshard) {
        return out.u8(vshard >> Byte.SIZE).u8(vshard & 0xff);
    }

    private static int vshardAt(Bytes bytes, int position) {
        return bytes.at(position) << Byte.SIZE | (bytes.at(position + 1) & 0xff);
    }

    int vshardOfEntry(Bytes row) {
        return vshardAt(row, prefix.length() + 1);
    }

    String keyOfEntry(Bytes row) {
        return row.slice(prefix.length() + 1 + Short.BYTES, row.length()).toUtf8();
    }

    /// The value of an entry's row.
    Bytes encodeEntry(long hash, Collection<Bytes> rows) {
        return new BytesWriter()
                .i64(hash)
                .list(rows.stream().map(row -> row.slice(prefix.length(), row.length())).toList())
                .finish();
    }

    static long hashIn(Bytes entry) {
        return entry.longAt(0);
    }

    /// The other rows that an entry names.
    List<Bytes> rowsIn(Bytes entry) {
        BytesReader in = new BytesReader(entry);
        var _ = in.i64();
        return in.list().stream()
                .map(rest -> behind(prefix).raw(rest.toByteArray(), rest.length()).finish())
                .toList();
    }

    /// The rows of an entity beside its entry, with their values.
    Map<Bytes, Bytes> rowsOf(String key, ColumnIndex.Entry entry) {
        int vshard = Table.vshardOf(key).value();
        Map<Bytes, Bytes> rows = new LinkedHashMap<>();
        List<IndexTerm> terms = new ArrayList<>(2);
        addTerms(terms, entry.values(), terms(/* isDescending= */ false), 0);
        if (index.columns().size() > 1 || !index.hasList()) {
            addTerms(terms, entry.values(), terms(/* isDescending= */ true), 0);
        }
        BytesWriter out = withVShard(new BytesWriter(), vshard);
        if (entry.unfit().isEmpty() && !index.hasList() && terms.getFirst().isExact()) {
            writeValues(out, entry.values());
        }
        Bytes value = out.finish();
        terms.forEach(term -> rows.put(IndexTerm.rowOf(term.withKey(key)), value));
        if (!entry.unfit().isEmpty()) {
            rows.put(
                    IndexTerm.rowOf(unfit(entry.isUnreadable()).withKey(key)),
                    withVShard(new BytesWriter(), vshard).text(entry.unfit()).finish());
        }
        return rows;
    }

    /// A list has a term for each element; an empty one counts as null.
    private void addTerms(List<IndexTerm> terms, Tuple values, IndexTerm start, int position) {
        if (position == index.columns().size()) {
            terms.add(start);
            return;
        }
        Column column = index.columns().get(position);
        Object value = values.get(position);
        List<?> elements =
                value instanceof List<?> list
                        ? (list.isEmpty() ? Collections.singletonList(null) : list)
                        : Collections.singletonList(value);
        for (Object element : elements) {
            IndexTerm term = start.with(column, element);
            addTerms(
                    terms,
                    values,
                    element != null && index.table().hasNanos(column)
                            ? term.withNanos(values.nanosOf(position))
                            : term,
                    position + 1);
        }
    }

    private static void writeValues(BytesWriter out, Tuple values) {
        for (int i = 0; i < values.width(); i++) {
            Values.write(out, values.get(i));
        }
        for (int i = 0; i < values.width(); i++) {
            if (values.get(i) instanceof Long) {
                out.i32(values.nanosOf(i));
            }
        }
    }

    /// The vShard in the value of a term.
    static int vshardIn(Bytes value) {
        return vshardAt(value, 0);
    }

    /// Whether the values of two terms differ only in their vShards.
    static boolean haveSameValues(Bytes one, Bytes other) {
        int at = one.length() == other.length() ? one.length() : 0;
        while (at > Short.BYTES && one.at(at - 1) == other.at(at - 1)) {
            at--;
        }
        return at == Short.BYTES;
    }

    private static BytesReader contentOf(Bytes value) {
        BytesReader in = new BytesReader(value);
        var _ = in.u8();
        var _ = in.u8();
        return in;
    }

    /// The values of the columns in the value of a term; null if it lacks them.
    @Nullable Tuple valuesIn(Bytes value) {
        BytesReader in = contentOf(value);
        return in.hasMore()
                ? Tuple.copyOf(_ -> Values.read(in), index.columns().size())
                        .withNanos(_ -> in.i32())
                : null;
    }

    /// The description in the value of a row behind [#unfit].
    static String descriptionIn(Bytes value) {
        return contentOf(value).text();
    }
}
