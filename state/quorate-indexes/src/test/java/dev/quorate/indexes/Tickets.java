package dev.quorate.indexes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.entities.DeclaredTable;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.message.Write;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.search.SearchBox;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A node with a table that has each kind of column and index.
final class Tickets implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    record Ticket(
            @Nullable String tenant,
            @Nullable Long opened,
            @Nullable BigDecimal price,
            List<String> tags,
            String title,
            String text) {
        static Ticket of(String title, String text) {
            return new Ticket("t", 0L, null, List.of(), title, text);
        }
    }

    record Put(@Nullable Ticket ticket) implements Write<Void> {}

    static final Entity<Ticket> TICKET =
            Entity.of("ticket", Ticket.of("", ""))
                    .onWrite(
                            Put.class,
                            (ticket, put) -> {
                                if (put.ticket() == null) {
                                    ticket.delete();
                                } else {
                                    ticket.set(put.ticket());
                                }
                                return null;
                            });

    static final EntityTable<Ticket> PLAIN =
            EntityTable.of(
                            TICKET,
                            Column.string("tenant"),
                            Column.integer("opened"),
                            Column.decimal("price", 2),
                            Column.strings("tags"),
                            Column.foldedText("title"),
                            Column.foldedText("text"))
                    .computed(
                            Column.string("lower"),
                            ticket -> ticket.title().toLowerCase(Locale.ROOT));

    static final EntityTable<Ticket> INDEXED =
            PLAIN.indexed("opened", "price", "tags", "lower", "title", "text")
                    .indexedTogether("tenant", "opened")
                    .indexedTogether("tenant", "price", "opened")
                    .indexedTogether("tags", "opened");

    private final Quorate node;

    Tickets(Path directory, DeclaredTable... tables) {
        node =
                Quorate.builder(directory)
                        .setting("cluster.groups", "4")
                        .machines(Entities.of(TICKET).with(tables))
                        .start();
    }

    /// With all indexes ready.
    static Tickets indexed(Path directory) {
        Tickets tickets = new Tickets(directory, INDEXED);
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() ->
                        SearchBox.of(PLAIN.table(), "title", 1)
                                        .search(tickets.all(), "any", 1, null)
                                        .total()
                                >= 0);
        return tickets;
    }

    Queries all() {
        return node.queries().within(LIMIT);
    }

    List<Problem> problems() {
        return node.internal().health().problems(Duration.ZERO).problems();
    }

    void write(Map<String, Put> writes) {
        writes.entrySet().stream()
                .map(one ->
                        node.entity(TICKET, one.getKey())
                                .withDeadline(LIMIT)
                                .askAsync(one.getValue()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    void write(String key, Ticket ticket) {
        write(Map.of(key, new Put(ticket)));
    }

    /// Waits until the indexes have caught up so far that a query reads few rows.
    void awaitRowsRead(long most, Function<Queries, ?> query) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                    AtomicLong rows = new AtomicLong(-1);

                    var _ =
                            query.apply(
                                    all().onReceipt(receipt ->
                                            rows.set(
                                                    receipt.scans().stream()
                                                            .mapToLong(TableScan::rows)
                                                            .reduce(Long::sum)
                                                            .orElse(-1))));
                    assertThat(rows.get()).isBetween(0L, most);
                });
    }

    @Override
    public void close() {
        node.close();
    }
}
