package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Transaction;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Transactions that declare the keys of one slot, with and without an id. Each books its number in
/// two ledgers, or in none.
///
/// Rule E14: otherwise a body could write to a slot whose revision is not checked, or commit half
/// of its work. Rule E15: otherwise a transaction would commit as an effect, and again under locks.
public final class SlotLedgers {
    private static final Sorted<Long, Line> LINES = Sorted.of("lines", Long.class, Line.class);
    private static final Duration DEADLINE = Duration.ofMillis(500);
    private static final List<String> TAGS =
            List.of(CrossSlotMix.TAGS.getFirst(), CrossSlotMix.TAGS.getLast());

    /// @param noise differs between runs
    record Line(long number, long noise, long micros) {}

    /// The handler refuses the number 0, after it has stored its line.
    record Book(long number) implements Write<Line> {}

    record Lines() implements Read<List<Line>> {}

    private enum Kind {
        PLAIN,
        CATCHES_A_REFUSAL,
        REFUSED,
        LEAVES_ITS_SLOT,
        CALLS_THE_CLUSTER,
        DETACHED,
        /// The leader is cut off soon after the body, so that it may miss its own commit.
        CUT_OFF
    }

    /// One transaction, and what its caller knows.
    private static final class Booking {
        final long number;
        final Kind kind;
        final String first;
        final String second;
        @Nullable Line reply;
        boolean isUndone;

        Booking(long number, Kind kind, int tag) {
            this.number = number;
            this.kind = kind;
            first = TAGS.get(tag) + "a";
            second = TAGS.get(kind == Kind.LEAVES_ITS_SLOT ? 1 - tag : tag) + "b";
            isUndone = kind == Kind.REFUSED;
        }
    }

    private final Entity<Boolean> type =
            Entity.of("ledger", false)
                    .with(LINES)
                    .onWrite(Book.class, this::book)
                    .onRead(Lines.class, (one, _) -> one.range(LINES).values());
    private final SimEntities program;
    private final List<Booking> bookings = new ArrayList<>();
    private boolean mayCut;

    public SlotLedgers(SimCluster cluster) {
        Entities entities = Entities.of(type);
        program = new SimEntities(cluster, entities, entities);
    }

    private Line book(EntityHandle<Boolean> one, Book book) {
        Line line = new Line(book.number(), program.random.nextLong(), LogTime.micros(one.time()));
        one.put(LINES, book.number() == 0 ? -1 : one.size(LINES), line);
        if (book.number() == 0) {
            throw new Refusal("zero");
        }
        return line;
    }

    public Map<String, Integer> play() {
        try {
            program.effects = (_, _, _) -> program.count("transactions without locks");
            program.start(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments(),
                    1);
            TAGS.forEach(program::use);
            program.load(client -> {
                next(client);
                next(client);
            });
            program.cluster.storm(0.7);
            mayCut = true;
            program.cluster.simulation().run(DEADLINE.multipliedBy(3));
            mayCut = false;
            program.settle();
            program.handlerTime.awaitDetachedCalls();
            program.run(this::check);
            return program.counts;
        } finally {
            program.close();
        }
    }

    private Booking newBooking() {
        Kind kind =
                program.random.nextBoolean()
                        ? Kind.PLAIN
                        : program.random.pick(List.of(Kind.values()));
        bookings.add(new Booking(bookings.size() + 1L, kind, program.random.nextInt(TAGS.size())));
        return bookings.getLast();
    }

    private void next(EntitySimulation.Client client) {
        try {
            if (program.random.nextBoolean()) {
                Booking booking = newBooking();
                booking.reply =
                        client.transact(List.of(booking.first), tx -> body(tx, booking, () -> {}));
            } else {
                var _ = program.call(false, this::withoutId);
            }
        } catch (Refusal _) {
            program.count("refusals");
        }
    }

    /// Each attempt is another transaction.
    private boolean withoutId(SimEntities.Running node) {
        Booking booking = newBooking();
        Runnable read =
                () -> {
                    var _ = node.entities().ref(type, "unlocked").ask(new Lines());
                };
        try {
            booking.reply =
                    node.transactions()
                            .withDeadline(DEADLINE)
                            .transact(
                                    List.of(booking.first),
                                    tx -> {
                                        if (booking.kind == Kind.CUT_OFF) {
                                            cutOff(node.process().id);
                                        }
                                        return body(tx, booking, read);
                                    });
            return true;
        } catch (RejectedException rejected) {
            booking.isUndone = true;
            throw rejected;
        }
    }

    private void cutOff(NodeId node) {
        program.cluster.after(
                program.random.nextLong(3_000_000),
                () -> {
                    if (mayCut) {
                        mayCut = false;
                        program.cluster.simulation().partition(node);
                    }
                });
    }

    private Line body(Transaction tx, Booking booking, Runnable clusterCall) {
        Line line = tx.ask(type, booking.first, new Book(booking.number));
        try {
            switch (booking.kind) {
                case CATCHES_A_REFUSAL, REFUSED -> tx.ask(type, booking.first, new Book(0));
                case CALLS_THE_CLUSTER -> clusterCall.run();
                case DETACHED -> program.handlerTime.detach();
                case PLAIN, LEAVES_ITS_SLOT, CUT_OFF -> {}
            }
        } catch (Refusal refusal) {
            if (booking.kind == Kind.REFUSED) {
                throw refusal;
            }
        } catch (IllegalStateException _) {
            return line; // a careless body, whose run must not count
        }
        tx.ask(type, booking.second, new Book(booking.number));
        return line;
    }

    private void check(EntitySimulation.Client client) {
        SortedMap<String, List<Line>> all = client.askEach(type, new Lines());
        all.forEach((key, lines) -> {
            long micros = 0;
            for (Line line : lines) {
                if (line.number() == 0 || line.micros() <= micros) {
                    throw program.cluster.unsafe(
                            line
                                    + " of "
                                    + key
                                    + " was refused, or is not later than its predecessor");
                }
                micros = line.micros();
            }
        });
        for (Booking booking : bookings) {
            List<Line> first = linesOf(booking, all.getOrDefault(booking.first, List.of()));
            List<Line> second = linesOf(booking, all.getOrDefault(booking.second, List.of()));
            if (first.size() != second.size()
                    || first.size() > (booking.isUndone ? 0 : 1)
                    || (booking.reply != null && !first.contains(booking.reply))) {
                throw program.cluster.unsafe(
                        "transaction %d (%s) has the reply %s, and the lines %s and %s"
                                .formatted(
                                        booking.number,
                                        booking.kind,
                                        booking.reply,
                                        first,
                                        second));
            }
        }
    }

    private static List<Line> linesOf(Booking booking, List<Line> lines) {
        return lines.stream().filter(line -> line.number() == booking.number).toList();
    }
}
