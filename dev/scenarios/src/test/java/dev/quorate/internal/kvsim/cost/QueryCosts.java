package dev.quorate.internal.kvsim.cost;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.indexes.EntityTable;
import dev.quorate.internal.indexes.HostedTables;
import dev.quorate.internal.indexes.IndexEnvironment;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.indexes.SimIndexFiles;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Write;
import dev.quorate.node.Queries;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import dev.quorate.tables.search.SearchBox;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/// The screens of an application on a node: a tenant's page, its counts and a search. Each also has
/// a budget for the entities that it reads, which holds beside writes to other tenants.
final class QueryCosts {
    private static final int TENANTS = 4;
    private static final int EACH = 40;
    private static final int PAGE_ROWS = 5;
    private static final int BURST_WRITES = 300;

    record Ticket(String tenant, String state, long changed, String text) {}

    record Put(Ticket ticket) implements Write<Boolean> {}

    private static final Entity<Ticket> TICKET =
            Entity.of("ticket", new Ticket("", "", 0, ""))
                    .onWrite(
                            Put.class,
                            (ticket, put) -> {
                                ticket.set(put.ticket());
                                return true;
                            });

    private static final EntityTable<Ticket> TICKETS =
            EntityTable.of(
                            TICKET,
                            Column.string("tenant"),
                            Column.string("state"),
                            Column.integer("changed"),
                            Column.foldedText("text"))
                    .indexedTogether("tenant", "changed")
                    .indexedTogether("tenant", "state")
                    .indexed("text");

    private static final Expr OWN = Expr.column("tenant").eq("t0");

    /// A query, which returns the number of its rows.
    private record Screen(String name, int rows, int entitiesMax, ToIntFunction<Queries> query) {}

    private static final List<Screen> SCREENS =
            List.of(
                    new Screen(
                            "page",
                            PAGE_ROWS,
                            PAGE_ROWS + 1,
                            all ->
                                    TICKETS.records()
                                            .where(OWN)
                                            .orderBy(SortKey.descending("changed"))
                                            .page(all, PAGE_ROWS, null)
                                            .items()
                                            .size()),
                    new Screen(
                            "counts",
                            2,
                            0,
                            all ->
                                    Relation.of(TICKETS.table())
                                            .where(OWN)
                                            .groupBy(List.of("state"), Aggregate.count())
                                            .list(all)
                                            .size()),
                    new Screen(
                            "search",
                            EACH / 10,
                            EACH / 10,
                            all ->
                                    SearchBox.of(TICKETS.tableWithRecords(), "text", 1)
                                            .where(OWN)
                                            .fetch(EntityTable.RECORD)
                                            .search(all, "w3", PAGE_ROWS, null)
                                            .total()));

    private final SimEntities program;
    private long clock;

    QueryCosts(SimCluster cluster) {
        Entities entities = Entities.of(TICKET).with(TICKETS);
        program = new SimEntities(cluster, entities, entities);
        program.sizes = CountedCalls.SIZES;
        program.partBytes = RowEffect.PART_BYTES;
        SimIndexFiles files = new SimIndexFiles(program, IndexEnvironment.Pace.REAL);
        program.starting =
                (process, hosted) -> ((HostedTables) hosted.tables()).runIn(files.of(process));
    }

    Map<String, Costs> measure() {
        try {
            CountedCalls calls = new CountedCalls(program, 1);
            program.run(client ->
                    IntStream.range(0, TENANTS * EACH).forEach(number -> put(client, number)));
            for (Screen screen : SCREENS) {
                program.run(client ->
                        IntStream.range(EACH, TENANTS * EACH)
                                .forEach(number -> {
                                    put(client, number);
                                    show(screen);
                                }));
                program.run(client -> showAfterBursts(client, screen));
                // the indexes take these writes, and commit
                program.cluster.simulation().run(Duration.ofSeconds(2));
                program.run(_ -> show(screen));
                program.cluster.simulation().run(Duration.ofSeconds(12));
                calls.measure(
                        screen.name(),
                        (_, done) ->
                                program.spawn(_ -> {
                                    show(screen);
                                    done.run();
                                }),
                        () -> {});
            }
            return calls.results;
        } finally {
            program.close();
        }
    }

    /// Each has more writes than a query examines in one turn. The indexes may take a part of some.
    private void showAfterBursts(EntitySimulation.Client client, Screen screen) {
        for (int burst = 0; burst < 2; burst++) {
            IntStream.range(0, BURST_WRITES).forEach(i -> put(client, EACH + i % EACH));
            show(screen);
        }
    }

    private void put(EntitySimulation.Client client, int number) {
        client.ask(
                TICKET,
                "k" + number,
                new Put(
                        new Ticket(
                                "t" + number / EACH,
                                "s" + number % 2,
                                ++clock,
                                "w" + number % 10)));
    }

    private void show(Screen screen) {
        long[] read = {0};
        int rows =
                program.callLeader(
                        "k0",
                        node ->
                                screen.query()
                                        .applyAsInt(
                                                Objects.requireNonNull(
                                                                node.process().node.queries())
                                                        .onReceipt(receipt ->
                                                                read[0] =
                                                                        receipt.scans().stream()
                                                                                .mapToLong(
                                                                                        TableScan
                                                                                                ::rows)
                                                                                .sum())));
        if (rows != screen.rows() || read[0] > screen.entitiesMax()) {
            throw program.cluster.unsafe(
                    "%s has %d rows, and has read %d entities"
                            .formatted(screen.name(), rows, read[0]));
        }
    }
}
