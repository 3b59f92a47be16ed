package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entity.Entity;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.node.directory.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node's `data/` may be a volume of its own, and is used only with its directory (rule H2).
class ForeignRowsTest {
    record Add() implements Write<Long> {}

    private static final Entity<Long> COUNTER =
            Entity.of("counter", 0L)
                    .onWrite(Add.class, (counter, _) -> counter.set(counter.get() + 1));

    @TempDir Path directory;

    private long addIn(String node) {
        try (Quorate started = Quorate.startSingle(directory.resolve(node), Entities.of(COUNTER))) {
            return started.entity(COUNTER, "a").withDeadline(Duration.ofSeconds(30)).ask(new Add());
        }
    }

    private void moveData(String from, String to) throws IOException {
        Files.move(
                directory.resolve(from).resolve("data"),
                Files.createDirectories(directory.resolve(to)).resolve("data"));
    }

    @Test
    void rowsAreNeitherUsedNorDeletedByAnotherDirectory() throws IOException {
        assertThat(addIn("own")).isEqualTo(1);
        assertThat(addIn("other")).isEqualTo(1);
        moveData("other", "aside");

        String holder = "own";
        for (String node : new String[] {"empty", "other"}) {
            moveData(holder, node);
            holder = node;
            assertThatThrownBy(() -> addIn(node))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("belongs to cluster");
        }

        moveData(holder, "own");
        assertThat(addIn("own")).isEqualTo(2);
    }
}
