package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.lucene.analysis.core.KeywordAnalyzer;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.index.Term;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rule X15.
class StoredTermsTest {
    private static final Column TEXT = Column.text("text");
    private static final Table TABLE = Table.of("t", TEXT);

    @TempDir private Path directory;

    @Test
    void theTermsOfAnotherAnalyzerAreReplacedOnce() throws IOException {
        try (Directory files = FSDirectory.open(directory)) {
            try (IndexWriter old =
                    new IndexWriter(files, new IndexWriterConfig(new KeywordAnalyzer()))) {
                RowDocuments.apply(
                        new TableChange.Put(
                                TABLE, List.of(TABLE.row("key", "Two Words").values().encode())),
                        old,
                        (_, _) -> null);
            }
            openAndClose();
            try (DirectoryReader renewed = DirectoryReader.open(files)) {
                assertThat(renewed.numDocs()).isEqualTo(1);
                assertThat(renewed.docFreq(new Term(LuceneFields.name(TABLE, TEXT), "words")))
                        .isEqualTo(1);
                openAndClose();
                assertThat(renewed.isCurrent()).isTrue();
            }
        }
    }

    private void openAndClose() throws IOException {
        new GroupIndex(
                        new VerifiedDirectory(FSDirectory.open(directory), directory),
                        new IndexingThreads(Runnable::run, SerialMergeScheduler::new))
                .close();
    }
}
