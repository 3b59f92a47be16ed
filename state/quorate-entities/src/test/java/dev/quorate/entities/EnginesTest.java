package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Write;
import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnginesTest {
    record Append(String text) implements Write<Long> {}

    private static final Sorted<Long, String> LINES = Sorted.of("lines", Long.class, String.class);
    private static final Entity<Long> LOG =
            Entity.of("log", 0L)
                    .with(LINES)
                    .onWrite(
                            Append.class,
                            (log, line) -> {
                                log.put(LINES, log.size(LINES), line.text());
                                return log.size(LINES);
                            });

    @ParameterizedTest
    @ValueSource(strings = {"rocksdb", "memory"})
    void entitiesSurviveARestart(String engine, @TempDir Path directory) throws IOException {
        Founders.prepare(
                new Founders.Plan(
                        List.of(
                                new Founders.Founder(
                                        directory,
                                        "",
                                        "",
                                        "",
                                        Map.of("engine.kind", engine, "journal.segment", "16MiB"))),
                        1,
                        1,
                        directory));
        for (long lines = 1; lines <= 3; lines++) {
            try (Quorate node = Quorate.startSingle(directory, Entities.of(LOG))) {
                assertThat(
                                node.entity(LOG, "a")
                                        .withDeadline(Duration.ofMinutes(1))
                                        .ask(new Append("x".repeat(900_000))))
                        .isEqualTo(lines);
            }
        }
    }
}
