package dev.quorate.examples;

import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.ascending;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.server.ListenerSettings;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.tables.Page;
import dev.quorate.tables.Row;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/// A node of `./build soak`: the [Shop] beside the Redis store, with accounts whose handler changes
/// in each deployment. `SoakIT` of `quorate-app` compiles and runs it.
public final class SoakShop {
    private static final int PAGE_ROWS = 3;

    record Account(long balance, long writes) {}

    record Earned(Account account, long points) {}

    record Earn() implements Write<Earned> {}

    record Add(long amount) implements Write<Account> {}

    record Show() implements Read<Account> {}

    record Transfer(String from, String to, long amount) implements Write<Account> {}

    record OrdersOf(String card) implements Read<List<String>> {}

    record Search(String words) implements Read<List<String>> {}

    record Sales() implements Read<Map<String, Long>> {}

    record Declined(String token) implements Read<Keys> {}

    record Keys(List<String> keys, String next) {}

    private SoakShop() {}

    /// Takes the node's directory and address, the URL of the payment server, the number of the
    /// deployment, and the file for the size of the row cache.
    public static void main(String[] args) throws Exception {
        Path home = Path.of(args[0]);
        Entity<Account> accounts = accounts(Long.parseLong(args[3]));
        CountDownLatch stop = new CountDownLatch(1);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        try (KvStateMachines store =
                        KvStateMachines.rocks(
                                Files.createDirectories(home.resolve("data")), 64 << 20);
                Quorate node =
                        Quorate.builder(home)
                                .machines(
                                        Entities.of(
                                                        Shop.ORDER,
                                                        Shop.STOCK,
                                                        SoakAlarm.ALARM,
                                                        accounts)
                                                .with(ShopQueries.ORDERS, ShopQueries.ITEMS)
                                                .beside(store))
                                .procedures(procedures(accounts))
                                .start()) {
            new SoakCacheSize(store).publishIn(Path.of(args[4]));
            Shop.Webhooks webhooks = PaymentServer.webhooks(args[2]);
            node.register(
                    Shop.tasks(PaymentServer.client(args[2]))
                            .and(Shop.webhooks(webhooks))
                            .and(SoakAlarm.tasks(webhooks)));
            var _ = node.ended().thenRun(stop::countDown);
            Runtime.getRuntime()
                    .addShutdownHook(
                            new Thread(() -> {
                                stop.countDown();
                                closed.join();
                            }));
            try (KvServer _ = KvServer.start(node.internal(), ListenerSettings.options(node));
                    NodeAdmin _ =
                            NodeAdmin.start(node, home, new InetSocketAddress(args[1], 8081))) {
                stop.await();
                node.drain();
            }
        } finally {
            closed.complete(true);
        }
    }

    private static Entity<Account> accounts(long deployment) {
        return Entity.of("account", new Account(0, 0))
                .onWrite(
                        Earn.class,
                        (account, _) -> new Earned(add(account, deployment), deployment))
                .onWrite(Add.class, (account, add) -> add(account, add.amount()))
                .onRead(Show.class, (account, _) -> account.get());
    }

    private static Account add(EntityHandle<Account> account, long amount) {
        if (account.get().balance() + amount < 0) {
            throw new Refusal("overdrawn");
        }
        return account.set(
                new Account(account.get().balance() + amount, account.get().writes() + 1));
    }

    private static Procedures procedures(Entity<Account> accounts) {
        return Procedures.of()
                .transaction(
                        Transfer.class,
                        transfer -> List.of(transfer.from(), transfer.to()),
                        (tx, transfer) -> {
                            tx.ask(accounts, transfer.to(), new Add(transfer.amount()));
                            return tx.ask(accounts, transfer.from(), new Add(-transfer.amount()));
                        })
                .query(
                        OrdersOf.class,
                        (node, of) ->
                                ShopQueries.ORDERS
                                        .entriesOf(
                                                ShopQueries.ORDERS
                                                        .records()
                                                        .where(column("card").eq(of.card()))
                                                        .limit(100)
                                                        .list(node.queries()))
                                        .stream()
                                        .map(Map.Entry::getKey)
                                        .toList())
                .query(
                        Search.class,
                        (node, search) ->
                                ShopQueries.search(node.queries(), search.words(), "")
                                        .page()
                                        .items()
                                        .stream()
                                        .map(hit -> hit.row().key())
                                        .toList())
                .query(Declined.class, SoakShop::declined)
                .query(
                        Sales.class,
                        (node, _) ->
                                ShopQueries.sales(node.queries()).stream()
                                        .collect(
                                                Collectors.toMap(
                                                        row -> row.getString("item"),
                                                        row -> row.getLong("count"))));
    }

    private static Keys declined(Quorate node, Declined declined) {
        Page<String> page =
                ShopQueries.ORDERS
                        .records()
                        .where(column("card").eq("declined"))
                        .orderBy(ascending("item"))
                        .page(node.queries(), PAGE_ROWS, declined.token())
                        .map(Row::key);
        return new Keys(page.items(), page.next());
    }
}
