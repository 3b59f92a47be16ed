package dev.quorate.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.tables.search.Hit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.QueryBuilder;

/// One fresh Lucene index of some texts, as the oracle of searches.
final class OneIndex {
    private final IndexSearcher searcher;
    private final List<String> keys;

    OneIndex(SortedMap<String, String> texts) {
        keys = List.copyOf(texts.keySet());
        try (IndexWriter writer =
                new IndexWriter(
                        new ByteBuffersDirectory(), new IndexWriterConfig(new EnglishAnalyzer()))) {
            for (String text : texts.values()) {
                writer.addDocument(List.of(new TextField("text", text, Field.Store.NO)));
            }
            searcher = new IndexSearcher(DirectoryReader.open(writer));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Checks that the ten best hits have the keys and exactly the scores of this index.
    void check(List<Hit> hits, String text) {
        try {
            Query query = new QueryBuilder(new EnglishAnalyzer()).createBooleanQuery("text", text);
            assertThat(hits.stream().map(hit -> hit.key() + " " + (float) hit.score()).toList())
                    .as(text)
                    .isEqualTo(
                            Arrays.stream(searcher.search(query, 10).scoreDocs)
                                    .map(hit -> keys.get(hit.doc) + " " + hit.score)
                                    .toList());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
