package dev.quorate.internal.backups.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// How rows are divided into files.
class RowFilesTest {
    private static final int ROWS = 40_000;

    @Test
    void aChangeOfRowsChangesFewFiles() throws IOException {
        TreeMap<String, Bytes> rows = new TreeMap<>();
        Random random = new Random(7);
        for (int i = 0; i < ROWS; i++) {
            rows.put("key" + random.nextInt(), value(random));
        }
        List<Bytes> before = files(rows, 300_000);
        assertThat(before).hasSizeBetween(5, 40);
        assertThat(files(rows, 17_000)).as("with other pages").isEqualTo(before);

        rows.put("key0", value(random));
        rows.remove(rows.lastKey());
        List<Bytes> after = files(rows, 300_000);
        Set<Bytes> unchanged = new HashSet<>(after);
        unchanged.retainAll(before);
        assertThat(unchanged.size()).isGreaterThanOrEqualTo(before.size() - 4);
    }

    @Test
    void filesHaveALimitEvenIfNoRowEndsThem() throws IOException {
        TreeMap<String, Bytes> rows = new TreeMap<>();
        for (int i = 0; i < 100; i++) {
            rows.put("k" + i, Bytes.wrap(new byte[1 << 20]));
        }
        assertThat(files(rows, 1 << 20)).allMatch(file -> file.length() <= 9 << 20);
        assertThat(files(new TreeMap<>(), 1)).isEmpty();
    }

    private static Bytes value(Random random) {
        byte[] value = new byte[random.nextInt(2_000)];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }

    /// The content of each file.
    private static List<Bytes> files(SortedMap<String, Bytes> rows, int pageBytes)
            throws IOException {
        List<Bytes> files = new ArrayList<>();
        RowFiles divided =
                new RowFiles(
                        new RowFiles.Output() {
                            private BytesWriter file = new BytesWriter();

                            @Override
                            public void add(Bytes piece) {
                                file.bytes(piece);
                            }

                            @Override
                            public void end() {
                                files.add(file.finish());
                                file = new BytesWriter();
                            }
                        });
        BytesWriter page = new BytesWriter();
        for (var row : rows.entrySet()) {
            page.bytes(Bytes.utf8(row.getKey())).u8(1).bytes(row.getValue());
            if (page.length() >= pageBytes) {
                divided.add(page.finish());
                page = new BytesWriter();
            }
        }
        divided.add(page.finish());
        divided.end();
        return files;
    }
}
