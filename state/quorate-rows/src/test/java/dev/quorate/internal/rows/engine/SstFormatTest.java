package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A rollback needs files that the earlier build can read, whatever RocksDB's default is.
class SstFormatTest {
    /// A file ends with its format version, and a magic number of 8 bytes.
    private static final int VERSION_FROM_END = 12;

    @TempDir private Path directory;

    @Test
    void flushedAndLoadedFilesHaveFormat7() throws IOException {
        try (Engine engine = RocksEngine.open(directory)) {
            WriteSet rows = new WriteSet();
            rows.put(Bytes.utf8("flushed"), Bytes.utf8("value"));
            engine.flush(engine.write(rows));
            try (Engine.Load load = engine.load()) {
                load.add(Bytes.utf8("loaded"), Bytes.utf8("value"));
                load.finish();
            }
        }

        try (Stream<Path> all = Files.walk(directory)) {
            List<Path> files = all.filter(one -> one.toString().endsWith(".sst")).toList();
            assertThat(files).hasSizeGreaterThanOrEqualTo(2);
            for (Path file : files) {
                ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
                content.order(ByteOrder.LITTLE_ENDIAN);
                assertThat(content.getInt(content.limit() - VERSION_FROM_END)).isEqualTo(7);
            }
        }
    }
}
