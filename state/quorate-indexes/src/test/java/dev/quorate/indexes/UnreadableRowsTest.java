package dev.quorate.indexes;

import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.tables.Column;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No query leaves out a row that the program cannot read (rule V2).
@Tag("full")
class UnreadableRowsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir Path directory;

    record Ticket(String subject) {}

    record Checked(String subject) {
        Checked {
            if (subject.isEmpty()) {
                throw new IllegalArgumentException("no subject");
            }
        }
    }

    record Open(String subject) implements Write<Ticket> {}

    private static final Entity<Checked> CHECKED =
            Entity.of("ticket", new Checked("new")).retire("Open");
    private static final EntityTable<Checked> TABLE =
            EntityTable.of(CHECKED, Column.string("subject"));

    @BeforeEach
    void storeARowThatNoSampleShows() throws IOException {
        Entity<Ticket> first =
                Entity.of("ticket", new Ticket("new"))
                        .onWrite(
                                Open.class,
                                (ticket, open) -> ticket.set(new Ticket(open.subject())));
        try (Quorate node = Quorate.startSingle(directory, Entities.of(first))) {
            node.entity(first, "good").withDeadline(LIMIT).ask(new Open("printer"));
            node.entity(first, "blank").withDeadline(LIMIT).ask(new Open(""));
        }
        Files.delete(directory.resolve("samples"));
    }

    private static void requireFailure(Quorate node) {
        assertThatThrownBy(() ->
                        TABLE.records()
                                .where(column("subject").eq("printer"))
                                .page(node.queries().within(LIMIT), 10, null))
                .hasMessageContaining("key blank")
                .hasMessageContaining("no subject");
    }

    @Test
    void aScanFails() {
        try (Quorate node = Quorate.startSingle(directory, Entities.of(CHECKED).with(TABLE))) {
            requireFailure(node);
        }
    }

    @Test
    void aLookupFails() {
        try (Quorate node =
                Quorate.startSingle(
                        directory, Entities.of(CHECKED).with(TABLE.indexed("subject")))) {
            await().atMost(LIMIT)
                    .until(() ->
                            node.internal().entityClient().localTables().indexes().stream()
                                    .allMatch(one -> one.progress() == 1));
            requireFailure(node);
        }
    }
}
