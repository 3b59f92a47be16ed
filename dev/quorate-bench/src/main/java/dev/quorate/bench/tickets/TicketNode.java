package dev.quorate.bench.tickets;

import dev.quorate.bench.load.BenchProcess;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.indexes.EntityTable;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.tables.Column;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import dev.quorate.tables.search.SearchBox;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The ticket system, and one of its three processes.
public final class TicketNode {
    static final String TYPE = "ticket";

    record Ticket(String tenant, String state, long changed, String text, String note) {}

    record Open(Ticket ticket) implements Write<Boolean> {}

    record Touch(long changed) implements Write<Boolean> {}

    record Show() implements Read<Ticket> {}

    record Newest(String tenant) implements Read<List<Ticket>> {}

    record ByState(String tenant) implements Read<Map<String, Long>> {}

    record Search(String tenant, String word) implements Read<List<Ticket>> {}

    private static final Entity<Ticket> TICKET =
            Entity.of(TYPE, new Ticket("", "", 0, "", ""))
                    .onWrite(
                            Open.class,
                            (ticket, open) -> {
                                ticket.set(open.ticket());
                                return true;
                            })
                    .onWrite(
                            Touch.class,
                            (ticket, touch) -> {
                                Ticket old = ticket.get();
                                ticket.set(
                                        new Ticket(
                                                old.tenant(),
                                                old.state(),
                                                touch.changed(),
                                                old.text(),
                                                old.note()));
                                return !old.tenant().isEmpty();
                            })
                    .onRead(Show.class, (ticket, _) -> ticket.get());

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

    private static final Procedures PROCEDURES =
            Procedures.of()
                    .query(Newest.class, TicketNode::newest)
                    .query(ByState.class, TicketNode::byState)
                    .query(Search.class, TicketNode::search);

    private TicketNode() {}

    private static List<Ticket> newest(Quorate node, Newest asked) {
        return TICKETS.records()
                .where(Expr.column("tenant").eq(asked.tenant()))
                .orderBy(SortKey.descending("changed"))
                .page(node.queries(), TicketData.PAGE_ROWS, null)
                .map(TICKETS::recordOf)
                .items();
    }

    private static Map<String, Long> byState(Quorate node, ByState asked) {
        Map<String, Long> counts = new TreeMap<>();
        Relation.of(TICKETS.table())
                .where(Expr.column("tenant").eq(asked.tenant()))
                .groupBy(List.of("state"), Aggregate.count())
                .list(node.queries())
                .forEach(row -> counts.put(row.getString("state"), row.getLong("count")));
        return counts;
    }

    private static List<Ticket> search(Quorate node, Search asked) {
        return SearchBox.of(TICKETS.tableWithRecords(), "text", 1)
                .where(Expr.column("tenant").eq(asked.tenant()))
                .fetch(EntityTable.RECORD)
                .search(node.queries(), asked.word(), TicketData.PAGE_ROWS, null)
                .page()
                .map(hit -> TICKETS.recordOf(hit.row()))
                .items();
    }

    /// See [BenchProcess#serve].
    public static void main(String[] args) throws IOException {
        BenchProcess.serve(args, Entities.of(TICKET).with(TICKETS), PROCEDURES);
    }
}
