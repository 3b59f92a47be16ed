package dev.quorate.internal.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.json.JsonFormats;
import dev.quorate.internal.service.Spool;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// States pass through a spool piece by piece, and their heap is estimated.
class StreamedStateTest {
    record Shelf(Map<String, Long> counts, Set<String> tags) {}

    record Store(List<Shelf> shelves) {}

    private static final class Link {
        final List<Link> next = new ArrayList<>();
    }

    @TempDir Path directory;

    @Test
    void ordersSurviveEveryBoundaryOfABuffer() throws IOException {
        Codec<Store> codec =
                new JsonFormats(List.of())
                        .codec(
                                JsonFormats.Use.STATE,
                                JsonMapper.shared().constructType(Store.class),
                                "a test");
        Store store = new Store(new ArrayList<>());
        for (int i = 0; i < 20_000; i++) {
            Map<String, Long> counts =
                    i % 2 == 0 ? new TreeMap<>(Comparator.reverseOrder()) : new LinkedHashMap<>();
            counts.put("k\"" + i, 1L);
            store.shelves().add(new Shelf(counts, new TreeSet<>(List.of("é".repeat(i % 7)))));
        }
        Bytes whole = codec.encode(store);

        // no file can be created below a file, as on a full disk
        for (Path place : List.of(directory, Files.createFile(directory.resolve("file")))) {
            try (Spool spool = new FileSpool(place)) {
                codec.encodeTo(
                        store,
                        (bytes, offset, length) -> {
                            assertThat(length).isLessThan(1 << 16);
                            spool.write(bytes, offset, length);
                        });

                assertThat(spool.length()).isEqualTo(whole.length());
                assertThat(codec.encode(codec.decodeFrom(spool::reader))).isEqualTo(whole);
                assertThat(codec.digestFrom(spool.reader())).isEqualTo(codec.digest(whole));
            }
        }
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    @Test
    void smallEntriesCountWithTheirObjects() {
        Map<String, Long> counts = new TreeMap<>();
        for (long i = 1_000; i < 2_000; i++) {
            counts.put("k" + i, i);
        }

        // an entry has 40 bytes, a string with its array 48, and a Long 24
        assertThat(HeapEstimate.of(new Shelf(counts, Set.of()))).isBetween(105_000L, 120_000L);
    }

    @Test
    void aCycleCountsOnce() {
        Link link = new Link();
        link.next.addAll(List.of(link, link));

        assertThat(HeapEstimate.of(link)).isLessThan(100);
    }
}
