package dev.quorate.peers.queries;

import dev.quorate.tables.LuceneFields;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.KnnFloatVectorQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.QueryBuilder;

/// Lucene indexes of [SearchCorpus] on disk, which the calling thread searches.
final class LocalIndexes implements AutoCloseable {
    static final int HITS = 10;

    /// The default of Quorate's vector search.
    private static final int CANDIDATES = 64;

    /// A hit, with the number of its document.
    record LocalHit(int document, float score) {}

    private final List<Closeable> resources = new ArrayList<>();
    private final List<IndexSearcher> searchers = new ArrayList<>();
    private final IndexSearcher all;

    /// @param parts the documents of each index
    LocalIndexes(Path path, Collection<List<Integer>> parts) throws IOException {
        for (List<Integer> part : parts) {
            Directory directory = FSDirectory.open(path.resolve("index-" + searchers.size()));
            resources.addFirst(directory);
            write(directory, part);
            DirectoryReader reader = DirectoryReader.open(directory);
            resources.addFirst(reader);
            searchers.add(new IndexSearcher(reader));
        }
        all =
                new IndexSearcher(
                        new MultiReader(
                                searchers.stream()
                                        .map(IndexSearcher::getIndexReader)
                                        .toArray(IndexReader[]::new)));
    }

    private static void write(Directory directory, List<Integer> documents) throws IOException {
        try (IndexWriter writer =
                new IndexWriter(directory, new IndexWriterConfig(LuceneFields.ANALYZER))) {
            for (int number : documents) {
                Document document = new Document();
                document.add(new NumericDocValuesField("number", number));
                document.add(new TextField("text", SearchCorpus.text(number), Field.Store.NO));
                document.add(new KnnFloatVectorField("vector", SearchCorpus.vector(number)));
                writer.addDocument(document);
            }
        }
    }

    /// The best documents with any of these words, by the statistics of all indexes.
    List<LocalHit> search(String words) {
        try {
            return hits(
                    all, new QueryBuilder(LuceneFields.ANALYZER).createBooleanQuery("text", words));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Searches each index with the same number of candidates as Quorate, and merges the hits.
    List<LocalHit> nearest(float[] vector) {
        List<LocalHit> hits = new ArrayList<>();
        try {
            for (IndexSearcher searcher : searchers) {
                hits.addAll(hits(searcher, new KnnFloatVectorQuery("vector", vector, CANDIDATES)));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return hits.stream()
                .sorted(Comparator.comparingDouble(LocalHit::score).reversed())
                .limit(HITS)
                .toList();
    }

    private static List<LocalHit> hits(IndexSearcher searcher, Query query) throws IOException {
        List<LeafReaderContext> segments = searcher.getIndexReader().leaves();
        List<LocalHit> hits = new ArrayList<>();
        for (ScoreDoc hit : searcher.search(query, HITS).scoreDocs) {
            LeafReaderContext segment = segments.get(ReaderUtil.subIndex(hit.doc, segments));
            NumericDocValues numbers = DocValues.getNumeric(segment.reader(), "number");
            if (!numbers.advanceExact(hit.doc - segment.docBase)) {
                throw new IOException("document " + hit.doc + " has no number");
            }
            hits.add(new LocalHit((int) numbers.longValue(), hit.score));
        }
        return hits;
    }

    @Override
    public void close() throws IOException {
        IOUtils.close(resources);
    }
}
