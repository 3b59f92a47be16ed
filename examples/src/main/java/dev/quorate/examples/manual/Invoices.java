package dev.quorate.examples.manual;

import static dev.quorate.examples.manual.Customers.CUSTOMER;

import dev.quorate.entity.Entity;
import dev.quorate.examples.manual.Customers.Pay;
import dev.quorate.indexes.EntityTable;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.tables.Column;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Text;
import java.time.Instant;
import java.util.List;

/// The code of the README: state, a timer, a task, a transaction and a search.
final class Invoices {
    record Issue(String text, Instant due) implements Write<String> {}

    record SendReminder(String invoice) {}

    static final Entity<String> INVOICE =
            Entity.of("invoice", "")
                    .onWrite(
                            Issue.class,
                            (invoice, issue) -> {
                                invoice.wakeAt(issue.due());
                                return invoice.set(issue.text());
                            })
                    .onTimer(invoice -> invoice.start(new SendReminder(invoice.key())));

    static final EntityTable<String> INVOICES =
            EntityTable.of(INVOICE, Column.englishText("value")).indexed("value");

    private Invoices() {}

    static List<Hit> issueAndFind(Quorate node, Instant due) {
        node.transact(
                List.of("ada", "no-17"),
                tx -> {
                    tx.ask(CUSTOMER, "ada", new Pay(-500));
                    return tx.ask(INVOICE, "no-17", new Issue("two red bicycles", due));
                });
        return Text.of(INVOICES.table(), "value").search(node.queries(), "bicycle", 10);
    }
}
