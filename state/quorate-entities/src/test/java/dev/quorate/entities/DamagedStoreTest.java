package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A changed bit in RocksDB's files is reported as damage, even if a handler catches the failure.
@Tag("full")
class DamagedStoreTest {
    record Put(int page, String text) implements Write<Boolean> {}

    record Get(int page) implements Read<String> {}

    private static final Sorted<Integer, String> PAGES =
            Sorted.of("pages", Integer.class, String.class);
    private static final Entity<Long> BOOK =
            Entity.of("book", 0L)
                    .with(PAGES)
                    .onWrite(
                            Put.class,
                            (book, put) -> {
                                book.put(PAGES, put.page(), put.text());
                                return true;
                            })
                    .onRead(
                            Get.class,
                            (book, get) -> {
                                try {
                                    return book.get(PAGES, get.page()).orElse("");
                                } catch (RuntimeException _) {
                                    return "caught";
                                }
                            });

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({".blob,9000", ".sst,2000"})
    void healthNamesTheDamageAndTheRepair(String suffix, int bytes) throws IOException {
        List<String> texts = new ArrayList<>();
        try (Quorate node = Quorate.startSingle(directory, Entities.of(BOOK))) {
            for (int page = 0; page < 20; page++) {
                byte[] noise = new byte[bytes];
                new Random(page).nextBytes(noise);
                texts.add(Base64.getEncoder().encodeToString(noise));
                var _ = node.entity(BOOK, "a").ask(new Put(page, texts.getLast()));
            }
        }
        flipBit(suffix, texts.get(10).substring(500, 520));

        try (Quorate node = Quorate.startSingle(directory, Entities.of(BOOK))) {
            assertThatThrownBy(() -> node.entity(BOOK, "a").ask(new Get(10)))
                    .hasMessageContainingAll("damaged data", "quorate health");
            assertThat(node.entity(BOOK, "a").ask(new Get(0))).isEqualTo(texts.getFirst());
            requireDamage(node);

            var _ = node.entity(BOOK, "a").askAsync(new Put(10, ""));
            await().atMost(Duration.ofMinutes(1))
                    .until(() ->
                            node.internal().health().problems(Duration.ZERO).problems().stream()
                                    .anyMatch(one ->
                                            one.kind() == Problem.Kind.REPLICA_STOPPED
                                                    && one.sentence().contains("damaged data")));
            requireDamage(node);
        }
    }

    private static void requireDamage(Quorate node) {
        assertThat(node.internal().health().problems(Duration.ZERO).problems())
                .noneMatch(one -> one.kind() == Problem.Kind.APPLICATION_FAILED)
                .anyMatch(one ->
                        one.kind() == Problem.Kind.DATA_DAMAGED
                                && one.remedy().contains("nodes remove"));
    }

    private void flipBit(String suffix, String within) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(one -> one.toString().endsWith(suffix)).toList()) {
                byte[] content = Files.readAllBytes(file);
                int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(within);
                if (at >= 0) {
                    content[at] ^= 1;
                    Files.write(file, content);
                }
            }
        }
    }
}
