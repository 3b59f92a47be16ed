package dev.quorate.examples;

import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.ServiceClient;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Since;
import dev.quorate.service.TransactionalState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The ledger as a service on the heap, with the commands of [Ledger].
public final class ServiceLedger
        implements TransactionalState<
                ServiceLedger.Entry,
                Void,
                Map<String, Long>,
                Map<String, SortedMap<String, Long>>> {
    static final Service<Entry, Void, Map<String, Long>> SERVICE =
            Json.service("ledger", ServiceLedger::new);

    private final Map<String, SortedMap<String, Long>> books = new TreeMap<>();

    /// What can be entered into a book.
    sealed interface Entry {
        record Open(String account, long amount) implements Entry {}

        record Move(String from, String to, long amount) implements Entry {}

        @Since(2)
        record Withdraw(String account, long amount) implements Entry {}

        @Since(2)
        record Deposit(String account, long amount) implements Entry {}
    }

    @Override
    public Map<String, Long> apply(ServiceCommand<Entry> command) {
        SortedMap<String, Long> book = books.computeIfAbsent(command.key(), _ -> new TreeMap<>());
        switch (command.command()) {
            case Entry.Open(String account, long amount) -> book.putIfAbsent(account, amount);
            case Entry.Move(String from, String to, long amount) -> {
                withdraw(book, from, amount);
                book.merge(to, amount, Long::sum);
            }
            case Entry.Withdraw(String account, long amount) -> withdraw(book, account, amount);
            case Entry.Deposit(String account, long amount) -> {
                if (!book.containsKey(account)) {
                    throw new CommandRefused("there is no account " + account);
                }
                book.merge(account, amount, Math::addExact);
            }
        }
        return book;
    }

    private static void withdraw(Map<String, Long> book, String account, long amount) {
        if (amount < 0 || book.getOrDefault(account, 0L) < amount) {
            throw new CommandRefused(account + " has only " + book.getOrDefault(account, 0L));
        }
        book.merge(account, -amount, Long::sum);
    }

    @Override
    public Map<String, Long> query(String book, Void unused) {
        return books.getOrDefault(book, new TreeMap<>());
    }

    @Override
    public Map<String, SortedMap<String, Long>> save() {
        return books;
    }

    @Override
    public void load(Map<String, SortedMap<String, Long>> saved) {
        books.putAll(saved);
    }

    @Override
    public Collection<String> keys() {
        return books.keySet();
    }

    @Override
    public Map<String, SortedMap<String, Long>> save(String book) {
        return Map.of(book, books.getOrDefault(book, new TreeMap<>()));
    }

    @Override
    public void add(Map<String, SortedMap<String, Long>> saved) {
        books.putAll(saved);
    }

    @Override
    public void remove(String book) {
        books.remove(book);
    }

    static ExampleNode.Commands commands(Quorate node) {
        ServiceClient<Entry, Void, Map<String, Long>> ledger = node.service(SERVICE);
        return words ->
                switch (words.getFirst()) {
                    case "open" ->
                            ledger.write(
                                            words.get(1),
                                            new Entry.Open(
                                                    words.get(2), Long.parseLong(words.get(3))))
                                    .toString();
                    case "move" ->
                            ledger.write(
                                            words.get(1),
                                            new Entry.Move(
                                                    words.get(2),
                                                    words.get(3),
                                                    Long.parseLong(words.get(4))))
                                    .toString();
                    case "transfer" -> transfer(node, words).toString();
                    case "total" -> Long.toString(total(node));
                    default -> ledger.read(words.get(1)).toString();
                };
    }

    /// Moves money between two books, and returns the first one.
    private static Map<String, Long> transfer(Quorate node, List<String> words) {
        String source = words.get(1);
        String target = words.get(3);
        long amount = Long.parseLong(words.get(5));
        return node.transact(
                List.of(source, target),
                tx -> {
                    tx.write(SERVICE, source, new Entry.Withdraw(words.get(2), amount));
                    tx.write(SERVICE, target, new Entry.Deposit(words.get(4), amount));
                    return tx.read(SERVICE, source);
                });
    }

    /// The money in all books at one moment.
    @SuppressWarnings("NullAway") // the only value of Void is null
    private static long total(Quorate node) {
        return node.snapshot(all -> all.readEachKey(SERVICE, null)).values().stream()
                .flatMap(book -> book.values().stream())
                .mapToLong(Long::longValue)
                .sum();
    }
}
