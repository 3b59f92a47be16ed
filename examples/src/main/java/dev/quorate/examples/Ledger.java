package dev.quorate.examples;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.node.Quorate;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Books with accounts between which money moves: never lost, never doubled, never overdrawn. A
/// book is an entity: its accounts are a collection, and its value is their total.
///
/// Commands: `open BOOK ACCOUNT AMOUNT`, `move BOOK FROM TO AMOUNT`, `show BOOK`; and across books,
/// which may be in different groups, `transfer BOOK FROM BOOK TO AMOUNT` and `total`.
public final class Ledger {
    record Open(String account, long amount) implements Write<Long> {}

    record Move(String from, String to, long amount) implements Write<Long> {}

    record Withdraw(String account, long amount) implements Write<Long> {}

    record Deposit(String account, long amount) implements Write<Long> {}

    record Show(int limit) implements Read<Map<String, Long>> {}

    record Total() implements Read<Long> {}

    record Overdrawn(String account, long balance) {}

    static final Sorted<String, Long> ACCOUNTS = Sorted.of("accounts", String.class, Long.class);

    static final Entity<Long> BOOK =
            Entity.of("book", 0L)
                    .with(ACCOUNTS)
                    .onWrite(
                            Open.class,
                            (book, open) ->
                                    book.get(ACCOUNTS, open.account())
                                            .orElseGet(() ->
                                                    add(
                                                            book,
                                                            open.account(),
                                                            checked(open.amount()))))
                    .onWrite(Move.class, Ledger::move)
                    .onWrite(
                            Withdraw.class,
                            (book, out) -> add(book, out.account(), -checked(out.amount())))
                    .onWrite(Deposit.class, Ledger::deposit)
                    .onRead(Show.class, Ledger::accounts)
                    .onRead(Total.class, (book, _) -> book.get());

    private Ledger() {}

    private static long move(EntityHandle<Long> book, Move move) {
        add(book, move.from(), -checked(move.amount()));
        return add(book, move.to(), move.amount());
    }

    private static long deposit(EntityHandle<Long> book, Deposit in) {
        if (book.get(ACCOUNTS, in.account()).isEmpty()) {
            throw new Refusal("there is no account " + in.account());
        }
        return add(book, in.account(), checked(in.amount()));
    }

    private static long checked(long amount) {
        if (amount < 0) {
            throw new Refusal("an amount must not be negative");
        }
        return amount;
    }

    private static long add(EntityHandle<Long> book, String account, long amount) {
        long balance = book.get(ACCOUNTS, account).orElse(0L);
        if (balance < -amount) {
            throw new Refusal(new Overdrawn(account, balance));
        }
        book.set(Math.addExact(book.get(), amount));
        book.put(ACCOUNTS, account, balance + amount);
        return balance + amount;
    }

    private static Map<String, Long> accounts(EntityView<Long> book, Show show) {
        return book.range(ACCOUNTS).limit(show.limit()).entries().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /// Runs one node; see [ExampleNode].
    public static void main(String[] args) throws Exception {
        ExampleNode.run(args, Entities.of(BOOK), Ledger::commands);
    }

    static ExampleNode.Commands commands(Quorate node) {
        return words -> {
            if (words.getFirst().equals("total")) {
                return Long.toString(total(node));
            }
            try {
                return execute(node, words).toString();
            } catch (Refusal refusal) {
                throw refusal.reason(Overdrawn.class)
                        .map(one -> new Refusal(one.account() + " has only " + one.balance()))
                        .orElse(refusal);
            }
        };
    }

    private static Map<String, Long> execute(Quorate node, List<String> words) {
        EntityRef book = node.entity(BOOK, words.get(1));
        switch (words.getFirst()) {
            case "open" -> book.ask(new Open(words.get(2), Long.parseLong(words.get(3))));
            case "move" ->
                    book.ask(new Move(words.get(2), words.get(3), Long.parseLong(words.get(4))));
            case "transfer" ->
                    node.transact(
                            List.of(words.get(1), words.get(3)),
                            tx -> {
                                long amount = Long.parseLong(words.get(5));
                                tx.ask(BOOK, words.get(1), new Withdraw(words.get(2), amount));
                                return tx.ask(
                                        BOOK, words.get(3), new Deposit(words.get(4), amount));
                            });
            default -> {}
        }
        return book.ask(new Show(100));
    }

    /// The money in all books at one moment.
    private static long total(Quorate node) {
        return node.snapshot(moment -> {
            try (var books = node.entities(BOOK).at(moment).askEach(new Total())) {
                return books.mapToLong(Map.Entry::getValue).sum();
            }
        });
    }
}
