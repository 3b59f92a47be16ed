package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/// Finds the documents of entities in one reader. Not thread-safe.
final class IndexDocuments {
    private final List<LeafReaderContext> segments;
    private final List<TermsEnum> ids = new ArrayList<>();
    private @Nullable PostingsEnum postings;

    /// A live document.
    record Found(LeafReaderContext segment, int document) {
        long hash() throws IOException {
            NumericDocValues hashes = DocValues.getNumeric(segment.reader(), ColumnIndex.HASH);
            return hashes.advanceExact(document) ? hashes.longValue() : 0;
        }
    }

    /// Receives documents.
    interface Visitor {
        void document(String key, Found found) throws IOException;
    }

    IndexDocuments(IndexReader reader) throws IOException {
        segments = reader.leaves();
        for (LeafReaderContext segment : segments) {
            ids.add(Terms.getTerms(segment.reader(), RowDocuments.ID).iterator());
        }
    }

    /// Whether a document, which may be null, is right for an entry, which may be null.
    static boolean agree(@Nullable Found found, ColumnIndex.@Nullable Entry entry)
            throws IOException {
        return found == null ? entry == null : entry != null && found.hash() == entry.hash();
    }

    /// Describes a value that does not fit its column; empty if the index has none.
    ///
    /// @param outdated the keys whose documents do not count
    static String firstUnfit(IndexReader reader, String term, Set<String> outdated)
            throws IOException {
        for (LeafReaderContext context : reader.leaves()) {
            LeafReader segment = context.reader();
            PostingsEnum documents =
                    segment.postings(new Term(ColumnIndex.UNFIT, term), PostingsEnum.NONE);
            if (documents == null) {
                continue;
            }
            BinaryDocValues keys = DocValues.getBinary(segment, ColumnIndex.KEY);
            BinaryDocValues texts = DocValues.getBinary(segment, ColumnIndex.UNFIT);
            Bits live = segment.getLiveDocs();
            while (documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                int document = documents.docID();
                if ((live == null || live.get(document))
                        && keys.advanceExact(document)
                        && !outdated.contains(keys.binaryValue().utf8ToString())
                        && texts.advanceExact(document)) {
                    return texts.binaryValue().utf8ToString();
                }
            }
        }
        return "";
    }

    /// Null for none.
    @Nullable Found find(ColumnIndex index, String key) throws IOException {
        BytesRef id = index.idOf(key).bytes();
        for (int i = segments.size() - 1; i >= 0; i--) {
            Found found = ids.get(i).seekExact(id) ? live(i) : null;
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private @Nullable Found live(int segment) throws IOException {
        Bits live = segments.get(segment).reader().getLiveDocs();
        PostingsEnum documents = ids.get(segment).postings(postings, PostingsEnum.NONE);
        postings = documents;
        while (documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            if (live == null || live.get(documents.docID())) {
                return new Found(segments.get(segment), documents.docID());
            }
        }
        return null;
    }

    /// Visits the documents in a range of keys of a vShard, in any order.
    ///
    /// @param after exclusive; null for the start
    /// @param last inclusive; null for the end
    void visit(
            ColumnIndex index,
            int vshard,
            @Nullable Bytes after,
            @Nullable Bytes last,
            Visitor visitor)
            throws IOException {
        BytesRef prefix = RowDocuments.part(vshard, index.field());
        BytesRef from = after == null ? prefix : index.idOf(after.toUtf8()).bytes();
        BytesRef through = last == null ? null : index.idOf(last.toUtf8()).bytes();
        for (int i = 0; i < segments.size(); i++) {
            TermsEnum terms = ids.get(i);
            BytesRef id = terms.seekCeil(from) == TermsEnum.SeekStatus.END ? null : terms.term();
            for (;
                    id != null
                            && StringHelper.startsWith(id, prefix)
                            && (through == null || id.compareTo(through) <= 0);
                    id = terms.next()) {
                Found found = after != null && id.equals(from) ? null : live(i);
                if (found != null) {
                    visitor.document(
                            new String(
                                    id.bytes,
                                    id.offset + prefix.length,
                                    id.length - prefix.length,
                                    StandardCharsets.UTF_8),
                            found);
                }
            }
        }
    }

    /// The first vShard after one that has any entity or document; [VShardId#COUNT] for none. Most
    /// belong to other groups.
    int nextUsed(int vshard, FrozenRows frozen) throws IOException {
        int[] next = {VShardId.COUNT};
        frozen.view()
                .scan(
                        frozen.rows().entityFrom(vshard + 1, Bytes.EMPTY),
                        frozen.rows().entityFrom(VShardId.COUNT, Bytes.EMPTY),
                        (row, _) -> {
                            next[0] = Rows.shardOf(row);
                            return false;
                        });
        for (TermsEnum terms : ids) {
            if (terms.seekCeil(RowDocuments.prefix(vshard + 1)) != TermsEnum.SeekStatus.END) {
                next[0] = Math.min(next[0], RowDocuments.vshardOf(terms.term()));
            }
        }
        return next[0];
    }

    /// Receives a key whose document is wrong.
    interface Difference {
        /// One key.
        ///
        /// @param entry null if it should have no document
        void found(String key, ColumnIndex.@Nullable Entry entry) throws IOException;
    }

    /// Compares an index with a page of its rows. That builds, repairs and checks it.
    ///
    /// @param after as for the page
    void compare(
            ColumnIndex index,
            int vshard,
            @Nullable Bytes after,
            StoredTable.Page page,
            StoredRow.Unfit unfit,
            Difference differences)
            throws IOException {
        Map<String, ColumnIndex.@Nullable Entry> values = new LinkedHashMap<>();
        Set<String> right = new HashSet<>();
        page.rows().forEach(row -> values.put(row.key, index.entryOf(row, unfit)));
        visit(
                index,
                vshard,
                after,
                page.last(),
                (key, found) -> {
                    ColumnIndex.Entry value = values.get(key);
                    if (value == null) {
                        differences.found(key, null);
                    } else if (agree(found, value)) {
                        right.add(key);
                    }
                });
        for (Map.Entry<String, ColumnIndex.@Nullable Entry> row : values.entrySet()) {
            if (row.getValue() != null && !right.contains(row.getKey())) {
                differences.found(row.getKey(), row.getValue());
            }
        }
    }
}
