package dev.quorate.internal.tables.store;

import dev.quorate.tables.Table;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.SortedDocValues;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;

/// Finds the live documents of a table within a mask (rule Q1), and keeps the latest such sets of
/// one index. Thread-safe.
public final class DocumentSets {
    private static final int SETS_MAX = 128;

    /// @param segment changes with the segment's deletions
    private record Key(IndexReader.CacheKey segment, String table, VShardSet vshards) {}

    /// Documents, and the declarations that they were written with.
    public record Found(FixedBitSet documents, List<Table> written) {}

    private final LinkedHashMap<Key, Found> recent =
            new LinkedHashMap<>(SETS_MAX, 1, /* accessOrder= */ true);

    /// The live documents of a segment with the term [RowDocuments#part] of these vShards.
    public FixedBitSet documents(LeafReader segment, String table, VShardSet vshards)
            throws IOException {
        return of(segment, table, vshards).documents();
    }

    public Found of(LeafReader segment, String table, VShardSet vshards) throws IOException {
        Key key = new Key(segment.getReaderCacheHelper().getKey(), table, vshards);
        synchronized (recent) {
            Found known = recent.get(key);
            if (known != null) {
                return known;
            }
        }
        FixedBitSet documents = find(segment, table, vshards);
        Found found = new Found(documents, declarationsOf(segment, documents));
        synchronized (recent) {
            recent.put(key, found);
            if (recent.size() > SETS_MAX) {
                recent.pollFirstEntry();
            }
        }
        return found;
    }

    private static List<Table> declarationsOf(LeafReader segment, FixedBitSet documents)
            throws IOException {
        SortedDocValues tables = DocValues.getSorted(segment, RowDocuments.TABLE);
        BitSet seen = new BitSet();
        List<Table> written = new ArrayList<>();
        for (DocIdSetIterator next = new BitSetIterator(documents, 0);
                written.size() < tables.getValueCount()
                        && next.nextDoc() != DocIdSetIterator.NO_MORE_DOCS; ) {
            if (tables.advanceExact(next.docID()) && !seen.get(tables.ordValue())) {
                seen.set(tables.ordValue());
                written.add(
                        Table.read(
                                new BytesReader(
                                        SegmentRows.copyOf(tables.lookupOrd(tables.ordValue())))));
            }
        }
        return written;
    }

    private static FixedBitSet find(LeafReader segment, String table, VShardSet vshards)
            throws IOException {
        FixedBitSet documents = new FixedBitSet(segment.maxDoc());
        TermsEnum parts = Terms.getTerms(segment, RowDocuments.PART).iterator();
        Bits live = segment.getLiveDocs();
        for (int vshard = vshards.next(0); vshard >= 0; vshard = vshards.next(vshard + 1)) {
            PostingsEnum rows =
                    parts.seekExact(RowDocuments.part(vshard, table))
                            ? parts.postings(null, PostingsEnum.NONE)
                            : null;
            while (rows != null && rows.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                if (live == null || live.get(rows.docID())) {
                    documents.set(rows.docID());
                }
            }
        }
        return documents;
    }
}
