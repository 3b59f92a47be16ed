package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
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
final class IndexDocuments implements StoredEntries {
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
    /// @param isOutdated tells the keys whose documents do not count
    static String firstUnfit(IndexReader reader, String term, Predicate<String> isOutdated)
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
                        && !isOutdated.test(keys.binaryValue().utf8ToString())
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

    @Override
    public void visit(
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
                    visitor.entry(
                            new String(
                                    id.bytes,
                                    id.offset + prefix.length,
                                    id.length - prefix.length,
                                    StandardCharsets.UTF_8),
                            found.hash());
                }
            }
        }
    }

    @Override
    public int firstUsed(ColumnIndex index, int vshard) throws IOException {
        int first = VShardId.COUNT;
        for (TermsEnum terms : ids) {
            if (terms.seekCeil(RowDocuments.prefix(vshard)) != TermsEnum.SeekStatus.END) {
                first = Math.min(first, RowDocuments.vshardOf(terms.term()));
            }
        }
        return first;
    }
}
