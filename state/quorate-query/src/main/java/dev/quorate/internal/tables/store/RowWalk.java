package dev.quorate.internal.tables.store;

import dev.quorate.tables.Table;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiBits;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// Lists the live rows of some vShards in the order of their ids, which is the same on all
/// replicas.
public final class RowWalk {
    private static final Table NO_COLUMNS = new Table("", List.of(), "");

    /// A row as it was written.
    public record Stored(VShardId vshard, Table table, Bytes row) {}

    private final List<LeafReaderContext> leaves;
    private final List<SegmentRows> segments;
    private final @Nullable Bits live;
    private final int endVShard;
    private final TermsEnum ids;
    private @Nullable BytesRef id;
    private @Nullable PostingsEnum postings;

    /// Begins at a vShard, and ends before another one.
    public RowWalk(IndexReader reader, int firstVShard, int endVShard) {
        this.endVShard = endVShard;
        leaves = reader.leaves();
        segments = leaves.stream().map(leaf -> new SegmentRows(leaf.reader(), NO_COLUMNS)).toList();
        live = MultiBits.getLiveDocs(reader);
        try {
            Terms terms = MultiTerms.getTerms(reader, RowDocuments.ID);
            ids = terms == null ? TermsEnum.EMPTY : terms.iterator();
            id =
                    ids.seekCeil(RowDocuments.prefix(firstVShard)) == TermsEnum.SeekStatus.END
                            ? null
                            : ids.term();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public boolean hasEnded() {
        return id == null || RowDocuments.vshardOf(id) >= endVShard;
    }

    /// The next rows, of about this size; deleted rows count too, so there may be none.
    public List<Stored> next(int bytesMax) {
        List<Stored> found = new ArrayList<>();
        try {
            for (long bytes = 0; bytes < bytesMax && !hasEnded(); id = ids.next()) {
                Stored row = read(new VShardId(RowDocuments.vshardOf(ids.term())));
                bytes += row == null ? 1 : Integer.BYTES + row.row().length();
                if (row != null) {
                    found.add(row);
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return found;
    }

    private @Nullable Stored read(VShardId vshard) throws IOException {
        PostingsEnum documents = ids.postings(postings, PostingsEnum.NONE);
        postings = documents;
        for (int document = documents.nextDoc();
                document != DocIdSetIterator.NO_MORE_DOCS;
                document = documents.nextDoc()) {
            if (live == null || live.get(document)) {
                int leaf = ReaderUtil.subIndex(document, leaves);
                SegmentRows segment = segments.get(leaf);
                segment.moveTo(document - leaves.get(leaf).docBase);
                return new Stored(
                        vshard, segment.declaration(), SegmentRows.copyOf(segment.encoded()));
            }
        }
        return null;
    }

    /// The changes that write these rows.
    public static List<TableChange> puts(List<Stored> rows) {
        Map<Table, List<Bytes>> tables = new LinkedHashMap<>();
        Table last = null;
        List<Bytes> same = new ArrayList<>();
        for (Stored stored : rows) {
            if (!stored.table().equals(last)) {
                last = stored.table();
                same = tables.computeIfAbsent(last, _ -> new ArrayList<>());
            }
            same.add(stored.row());
        }
        return tables.entrySet().stream()
                .<TableChange>map(table -> new TableChange.Put(table.getKey(), table.getValue()))
                .toList();
    }
}
