package dev.quorate.bench.bank;

import dev.quorate.bench.load.BenchProcess;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Procedures;
import java.io.IOException;
import java.util.List;

/// The application, and one of its three processes. Quorate has its default settings.
public final class BankNode {

    static final String TYPE = "account";

    record Add(long amount) implements Write<Long> {}

    record Book(long id, long amount) implements Write<Long> {}

    record Balance() implements Read<Long> {}

    record Bookings() implements Read<Long> {}

    record Transfer(String from, String to) implements Write<Long> {}

    record Deposit(String account, String teller, String branch, long id) implements Write<Long> {}

    private static final Sorted<Long, Long> HISTORY = Sorted.of("history", Long.class, Long.class);

    private static final Entity<Long> ACCOUNT =
            Entity.of(TYPE, 0L)
                    .with(HISTORY)
                    .onWrite(Add.class, (account, add) -> account.set(account.get() + add.amount()))
                    .onWrite(
                            Book.class,
                            (account, book) -> {
                                account.put(HISTORY, book.id(), book.amount());
                                return account.set(account.get() + book.amount());
                            })
                    .onRead(Balance.class, (account, _) -> account.get())
                    .onRead(Bookings.class, (account, _) -> account.size(HISTORY));

    private static final Procedures PROCEDURES =
            Procedures.of()
                    .transaction(
                            Transfer.class,
                            transfer -> List.of(transfer.from(), transfer.to()),
                            (all, transfer) -> {
                                all.ask(ACCOUNT, transfer.from(), new Add(-1));
                                return all.ask(ACCOUNT, transfer.to(), new Add(1));
                            })
                    .transaction(
                            Deposit.class,
                            deposit ->
                                    List.of(deposit.account(), deposit.teller(), deposit.branch()),
                            (all, deposit) -> {
                                all.ask(ACCOUNT, deposit.teller(), new Add(1));
                                all.ask(ACCOUNT, deposit.branch(), new Add(1));
                                return all.ask(
                                        ACCOUNT, deposit.account(), new Book(deposit.id(), 1));
                            });

    private BankNode() {}

    /// See [BenchProcess#serve].
    public static void main(String[] args) throws IOException {
        BenchProcess.serve(args, Entities.of(ACCOUNT), PROCEDURES);
    }
}
