package dev.quorate.peers.queries;

import static dev.quorate.tables.relation.Expr.column;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.indexes.EntityTable;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.tables.Column;
import dev.quorate.tables.relation.Relation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// `quorate bench indexes`: what an index and its lookups cost writers. Three nodes in this JVM
/// have two equal entity types, of which one has an index, and the loads take turns.
public final class IndexBench {
    private static final int GROUPS = 16;
    private static final int KEYS = 20_000;
    private static final int OUTSTANDING = 256;
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 5;
    private static final Duration TURN = Duration.ofSeconds(3);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    record Customer(String email, long visits) {}

    /// @param email empty to keep it
    record Visit(String email) implements Write<Long> {}

    private static final Entity<Customer> PLAIN = type("plain");
    private static final Entity<Customer> INDEXED = type("indexed");
    private static final EntityTable<Customer> TABLE =
            EntityTable.of(INDEXED, Column.string("email"), Column.integer("visits"))
                    .indexed("email");

    private enum Load {
        WITHOUT("writes without a table"),
        OTHER_COLUMN("of a column without an index"),
        INDEXED_COLUMN("of an indexed column"),
        WITH_LOOKUPS("the same, with ten lookups a second");

        final String label;

        Load(String label) {
            this.label = label;
        }
    }

    private final Quorate node;
    private long writes;

    private IndexBench(Quorate node) {
        this.node = node;
    }

    private static Entity<Customer> type(String name) {
        return Entity.of(name, new Customer("", 0))
                .onWrite(
                        Visit.class,
                        (customer, visit) ->
                                customer.set(
                                                new Customer(
                                                        visit.email().isEmpty()
                                                                ? customer.get().email()
                                                                : visit.email(),
                                                        customer.get().visits() + 1))
                                        .visits());
    }

    /// Runs the benchmark, which has no options.
    public static void main(String[] args) throws IOException {
        if (args.length > 0) {
            System.err.println("usage: quorate bench indexes");
            System.exit(2);
        }
        try (ScratchDirectory directory = new ScratchDirectory();
                TestCluster cluster =
                        TestCluster.start(
                                directory.path(),
                                GROUPS,
                                Map.of(),
                                _ -> Entities.of(PLAIN, INDEXED).with(TABLE))) {
            new IndexBench(cluster.node(1)).run();
        }
    }

    private void run() {
        List<Map<Load, Double>> rounds = new ArrayList<>();
        for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
            Map<Load, Double> rates = new EnumMap<>(Load.class);
            for (Load load :
                    round % 2 == 0 ? List.of(Load.values()) : List.of(Load.values()).reversed()) {
                rates.put(load, rate(load));
            }
            if (round >= 0) {
                rounds.add(rates);
            }
        }
        for (Load load : Load.values()) {
            Load base = load == Load.WITH_LOOKUPS ? Load.INDEXED_COLUMN : Load.WITHOUT;
            double rate = median(rounds, load);
            IO.println(
                    String.format(
                            Locale.ROOT,
                            "%-36s %,7.0f per second%s",
                            load.label,
                            rate,
                            load == base
                                    ? ""
                                    : String.format(
                                            Locale.ROOT,
                                            ", %.2f of the %s",
                                            rate / median(rounds, base),
                                            base == Load.WITHOUT ? "first" : "previous")));
        }
    }

    private static double median(List<Map<Load, Double>> rounds, Load load) {
        return rounds.stream()
                .map(rates -> Objects.requireNonNull(rates.get(load)))
                .sorted()
                .toList()
                .get(ROUNDS / 2);
    }

    private double rate(Load load) {
        Semaphore free = new Semaphore(OUTSTANDING);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        long first = writes;
        long begunNanos = System.nanoTime();
        try (ScheduledExecutorService lookups = Executors.newSingleThreadScheduledExecutor()) {
            Future<?> reader =
                    lookups.scheduleAtFixedRate(
                            load == Load.WITH_LOOKUPS ? this::lookUp : () -> {},
                            0,
                            100,
                            TimeUnit.MILLISECONDS);
            while (System.nanoTime() - begunNanos < TURN.toNanos()) {
                free.acquireUninterruptibly();
                var _ =
                        node.entity(load == Load.WITHOUT ? PLAIN : INDEXED, "c" + writes++ % KEYS)
                                .withDeadline(LIMIT)
                                .askAsync(
                                        new Visit(
                                                load == Load.OTHER_COLUMN
                                                        ? ""
                                                        : writes + "@example.org"))
                                .whenComplete((_, thrown) -> {
                                    failure.compareAndSet(null, thrown);
                                    free.release();
                                });
            }
            free.acquireUninterruptibly(OUTSTANDING);
            if (reader.isDone() || failure.get() != null) {
                throw new IllegalStateException(
                        "a call has failed",
                        reader.isDone() ? reader.exceptionNow() : failure.get());
            }
        }
        double rate = (writes - first) * 1e9 / (System.nanoTime() - begunNanos);
        // or the next load would pay for the rest of this one's indexing
        lookUp();
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        return rate;
    }

    private void lookUp() {
        var _ =
                Relation.of(TABLE.table())
                        .where(column("email").eq("1@example.org"))
                        .list(node.queries().within(LIMIT));
    }
}
