package dev.quorate.app.recorded;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Entities with collections, transactions, idempotency keys and timers; from cluster version 5 on,
/// which replays their handlers.
final class RecordedEntities implements RecordedProgram {
    record Account(BigDecimal total, Optional<String> note, int wakes) {}

    record Line(BigDecimal amount, Instant at) {}

    record Book(long number, BigDecimal amount) implements Write<Account> {}

    record Wake() implements Write<Account> {}

    record Close() implements Write<Boolean> {}

    record Show() implements Read<String> {}

    record Wakes() implements Read<Integer> {}

    private static final Sorted<Long, Line> LINES = Sorted.of("lines", Long.class, Line.class);
    private static final Entity<Account> ACCOUNT = account(_ -> {});

    /// @param change what a changed handler does in addition
    static Entity<Account> account(Consumer<EntityHandle<Account>> change) {
        return Entity.of("account", new Account(BigDecimal.ZERO, Optional.empty(), 0))
                .with(LINES)
                .onWrite(
                        Book.class,
                        (e, book) -> {
                            e.put(LINES, book.number(), new Line(book.amount(), e.time()));
                            BigDecimal total = e.get().total().add(book.amount());
                            return e.set(new Account(total, Optional.of("é" + book.number()), 0));
                        })
                .onWrite(
                        Wake.class,
                        (e, _) -> {
                            // after the end of the recording
                            e.wakeAt(e.time().plusSeconds(180));
                            return e.get();
                        })
                .onWrite(
                        Close.class,
                        (e, _) -> {
                            change.accept(e);
                            e.delete();
                            return true;
                        })
                .onTimer(e ->
                        e.set(new Account(e.get().total(), e.get().note(), e.get().wakes() + 1)))
                .onRead(Wakes.class, (e, _) -> e.get().wakes())
                .onRead(
                        Show.class,
                        (e, _) ->
                                e.get().total()
                                        + " "
                                        + e.get().note()
                                        + " "
                                        + e.range(LINES).limit(100).values());
    }

    @Override
    public Quorate start(Path directory) {
        return Quorate.start(QuorateConfig.load(directory), Entities.of(ACCOUNT));
    }

    @Override
    public void write(Quorate node, int i) {
        String key = "k" + i;
        String other = "k" + (i + 1) % KEYS;
        node.entity(ACCOUNT, key).once("first").ask(new Book(-i - 1, new BigDecimal("0.25")));
        node.transact(
                List.of(key, other),
                tx -> {
                    tx.ask(ACCOUNT, key, new Book(i, new BigDecimal(i + ".50")));
                    return tx.ask(ACCOUNT, other, new Book(i, new BigDecimal("-1")));
                });
        if (i % 10 == 3) {
            node.entity(ACCOUNT, key).ask(new Close());
        }
        node.entity(ACCOUNT, key).ask(new Wake());
    }

    @Override
    public List<String> read(Quorate node) {
        return keys().stream().map(key -> node.entity(ACCOUNT, key).ask(new Show())).toList();
    }

    @Override
    public List<String> unfinished(Quorate node) {
        return keys().stream()
                .filter(key -> node.entity(ACCOUNT, key).ask(new Wakes()) != 1)
                .toList();
    }

    @Override
    public boolean hasArchive() {
        return true;
    }

    private static List<String> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> "k" + i).toList();
    }
}
