package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.gather.QueryResources;
import dev.quorate.internal.gather.WorkBudget;
import dev.quorate.internal.tables.store.DocumentSets;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.tables.Column;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.BufferedIndexInput;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.junit.jupiter.api.Test;

/// Scans for given keys, on an index whose reads are counted.
class KeyLookupTest {
    private static final Table TABLE = Table.of("t", Column.integer("n"));

    private long bytesRead;

    private final class CountedFiles extends FilterDirectory {
        CountedFiles() {
            super(new ByteBuffersDirectory());
        }

        @Override
        public IndexInput openInput(String name, IOContext context) throws IOException {
            byte[] content = new byte[(int) fileLength(name)];
            try (IndexInput file = in.openInput(name, context)) {
                file.readBytes(content, 0, content.length);
            }
            return new BufferedIndexInput(name, context) {
                @Override
                protected void readInternal(ByteBuffer into) {
                    bytesRead += into.remaining();
                    into.put(content, (int) getFilePointer(), into.remaining());
                }

                @Override
                protected void seekInternal(long position) {}

                @Override
                public long length() {
                    return content.length;
                }

                @Override
                public void close() {}
            };
        }
    }

    private TableView viewOf(List<String> keys) throws IOException {
        Directory files = new CountedFiles();
        try (IndexWriter writer = new IndexWriter(files, new IndexWriterConfig())) {
            RowDocuments.apply(
                    new TableChange.Put(
                            TABLE,
                            keys.stream()
                                    .map(key -> Tuple.of(key, (long) key.hashCode()).encode())
                                    .toList()),
                    writer,
                    (_, _) -> null);
        }
        return new TableView(
                CompletableFuture.completedFuture(DirectoryReader.open(files)),
                new DocumentSets(),
                new Declarations());
    }

    private static List<Tuple> rows(TableView view, VShardSet mask, String... keys) {
        QueryRequest request = new QueryRequest(1, 1, 1, 0, "", new QueryRequest.Fetch(0, 0, 0));
        QueryResources resources = new QueryResources(QueryLimits.of(1, 1 << 20, 0), () -> null);
        List<Tuple> rows = new ArrayList<>();
        try (WorkBudget budget = new WorkBudget(resources, () -> 0, request, 0)) {
            ScanFilter filter = new ScanFilter(List.of(keys), List.of());
            for (Scannable.Cursor row = view.scan(TABLE, mask, filter, budget); row.next(); ) {
                rows.add(Tuple.copyOf(row, 2));
            }
        }
        return rows;
    }

    private long bytesOfLookup(int size) throws IOException {
        try (TableView view = viewOf(IntStream.range(0, size).mapToObj(i -> "k" + i).toList())) {
            bytesRead = 0;
            assertThat(rows(view, VShardSet.ALL, "k7", "absent"))
                    .containsExactly(Tuple.of("k7", (long) "k7".hashCode()));
            return bytesRead;
        }
    }

    @Test
    void theRowsAndBytesOfALookupDoNotGrowWithTheTable() throws IOException {
        long small = bytesOfLookup(1_000);

        // the dictionary of terms is a tree, which is read in buffers of 1 KiB
        assertThat(bytesOfLookup(20_000)).isPositive().isLessThan(2 * small).isLessThan(20_000);
    }

    @Test
    void aKeyIsFoundOnceAndOnlyWithinTheMask() throws IOException {
        try (TableView view = viewOf(List.of("{a}\uFFFD", "{b}"))) {
            VShardSet mask = VShardSet.of(List.of(Table.vshardOf("{a}")));

            assertThat(rows(view, mask, "{a}\uFFFD", "{a}\uD800", "{b}"))
                    .map(row -> row.get(0))
                    .containsExactly("{a}\uFFFD");
        }
    }
}
