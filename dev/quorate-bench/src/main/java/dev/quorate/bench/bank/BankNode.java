package dev.quorate.bench.bank;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.listener.QuorateListener;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The application, and one of its three processes. Quorate has its default settings.
public final class BankNode {
    /// The line of its output after which it serves clients.
    public static final String SERVING = "serving";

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

    /// Runs until its input ends.
    ///
    /// @param args its directory, the file of the secret, its addresses for links and for clients,
    ///   the link addresses of all three nodes, and for the spread layout its number of groups
    public static void main(String[] args) throws IOException {
        try (Quorate node =
                        Quorate.builder(Path.of(args[0]))
                                .cluster("bank")
                                .secret(Path.of(args[1]))
                                .setting("links.listen", args[2])
                                .setting("redis.listen", args[3])
                                .founders(args[4], args[5], args[6])
                                .settings(
                                        args.length > 7
                                                ? Map.of("cluster.groups", args[7])
                                                : Map.of())
                                .machines(Entities.of(ACCOUNT))
                                .procedures(PROCEDURES)
                                .start();
                var _ = QuorateListener.start(node)) {
            IO.println(SERVING);
            var _ = System.in.readAllBytes();
        }
    }
}
