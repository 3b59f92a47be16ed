package dev.quorate.app.recorded;

import static dev.quorate.tables.relation.Expr.column;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.indexes.EntityTable;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.node.Unique;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.tables.Column;
import dev.quorate.tables.search.Text;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Entities with indexes, unique values, and undelivered messages and tasks; from cluster version 6
/// on.
final class RecordedOutbox implements RecordedProgram {
    record Order(BigDecimal total, String note, int mails, List<Long> received) {}

    record Place(int number) implements Write<Order> {}

    record Receive(long number) implements Write<Order> {}

    record Mail(int count) {}

    record Mailed(int count) implements Write<Order> {}

    record Get() implements Read<Order> {}

    private static final Entity<Order> ORDER =
            Entity.of("order", new Order(BigDecimal.ZERO, "", 0, List.of()))
                    .onWrite(
                            Place.class,
                            (e, place) -> {
                                e.start(new Mail(1));
                                for (long n = 1; n <= 3; n++) {
                                    e.send("order", "k" + (place.number() ^ 1), new Receive(n));
                                }
                                BigDecimal total = new BigDecimal(place.number() + ".50");
                                return e.set(
                                        new Order(
                                                total,
                                                "café bicycles n" + place.number() % 3,
                                                0,
                                                List.of()));
                            })
                    .onWrite(
                            Receive.class,
                            (e, message) -> {
                                failWhileRecording();
                                Order old = e.get();
                                List<Long> received = new ArrayList<>(old.received());
                                received.add(message.number());
                                return e.set(
                                        new Order(old.total(), old.note(), old.mails(), received));
                            })
                    .onWrite(
                            Mailed.class,
                            (e, mailed) -> {
                                Order old = e.get();
                                int mails = old.mails() + mailed.count();
                                return e.set(
                                        new Order(old.total(), old.note(), mails, old.received()));
                            })
                    .onRead(Get.class, (e, _) -> e.get());
    private static final EntityTable<Order> TABLE =
            EntityTable.of(ORDER, Column.englishText("note"), Column.decimal("total", 2))
                    .indexed("note", "total");
    private static final Unique NAME = Unique.of("name");

    static void failWhileRecording() {
        if (IS_RECORDING) {
            throw new IllegalStateException("left to a later build");
        }
    }

    @Override
    public Quorate start(Path directory) {
        Quorate node =
                Quorate.start(
                        QuorateConfig.load(directory),
                        Entities.of(ORDER, NAME.entity()).with(TABLE));
        node.register(
                Tasks.of()
                        .on(
                                Mail.class,
                                (_, mail) -> {
                                    failWhileRecording();
                                    return new Mailed(mail.count());
                                }));
        return node;
    }

    @Override
    public void write(Quorate node, int i) {
        node.transact(
                List.of("k" + i),
                tx -> {
                    NAME.claim(tx, "name" + i, "k" + i);
                    return tx.ask(ORDER, "k" + i, new Place(i));
                });
    }

    @Override
    public List<String> read(Quorate node) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            Order order = order(node, i);
            lines.add(
                    order.total()
                            + " "
                            + order.note()
                            + ", name taken: "
                            + isTaken(node, "name" + i));
        }
        lines.add(
                "hits " + Text.of(TABLE.table(), "note").search(node.queries(), "n1", 100).size());
        var large = TABLE.records().where(column("total").gt(new BigDecimal("9")));
        lines.add("large " + large.list(node.queries()).size());
        return lines;
    }

    private static boolean isTaken(Quorate node, String name) {
        try {
            return node.transact(
                    List.of(name),
                    tx -> {
                        NAME.claim(tx, name, "another");
                        return false;
                    });
        } catch (Refusal _) {
            return true;
        }
    }

    @Override
    public List<String> unfinished(Quorate node) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> order(node, i))
                .filter(order ->
                        order.mails() != 1 || !order.received().equals(List.of(1L, 2L, 3L)))
                .map(Order::toString)
                .toList();
    }

    @Override
    public boolean hasArchive() {
        return true;
    }

    private static Order order(Quorate node, int number) {
        return node.entity(ORDER, "k" + number).ask(new Get());
    }
}
