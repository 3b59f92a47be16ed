package dev.quorate.examples.manual;

import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.Shards;
import dev.quorate.node.Transaction;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.TransactionalState;
import dev.quorate.types.RequestId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A balance per account: the examples of `docs/transactions.md`.
final class Accounts
        implements TransactionalState<
                Accounts.Payment, Accounts.Question, Long, Map<String, Long>> {
    static final Service<Payment, Question, Long> ACCOUNTS =
            Json.service("accounts", Accounts::new);

    sealed interface Payment {}

    record Withdraw(long amount) implements Payment {}

    record Deposit(long amount) implements Payment {}

    sealed interface Question {}

    record Balance() implements Question {}

    record Sum() implements Question {}

    private final Map<String, Long> balances = new TreeMap<>();

    @Override
    public Long apply(ServiceCommand<Payment> payment) {
        long change =
                switch (payment.command()) {
                    case Withdraw(long amount) -> -amount;
                    case Deposit(long amount) -> amount;
                };
        if (balances.getOrDefault(payment.key(), 0L) + change < 0) {
            throw new CommandRefused(payment.key() + " has too little");
        }
        return balances.merge(payment.key(), change, Long::sum);
    }

    @Override
    public Long query(String account, Question question) {
        return switch (question) {
            case Balance() -> balances.getOrDefault(account, 0L);
            case Sum() -> balances.values().stream().mapToLong(Long::longValue).sum();
        };
    }

    @Override
    public Map<String, Long> save() {
        return balances;
    }

    @Override
    public void load(Map<String, Long> saved) {
        balances.putAll(saved);
    }

    @Override
    public Collection<String> keys() {
        return balances.keySet();
    }

    @Override
    public Map<String, Long> save(String account) {
        return Map.of(account, balances.getOrDefault(account, 0L));
    }

    @Override
    public void add(Map<String, Long> saved) {
        balances.putAll(saved);
    }

    @Override
    public void remove(String account) {
        balances.remove(account);
    }

    static long transfer(Quorate node, String from, String to, long amount) {
        return node.transact(
                List.of(from, to),
                tx -> {
                    long rest = tx.write(ACCOUNTS, from, new Withdraw(amount));
                    tx.write(ACCOUNTS, to, new Deposit(amount));
                    return rest;
                });
    }

    static long pay(Transaction tx, String from, String to) {
        tx.write(ACCOUNTS, to, new Deposit(5));
        return tx.write(ACCOUNTS, from, new Withdraw(5));
    }

    static long payOnce(Quorate node, Map<String, String> outbox) {
        String id = outbox.computeIfAbsent("order 17", _ -> Shards.newRequestId().toString());
        return node.transactOnce(
                RequestId.parse(id),
                List.of("ada", "bob"),
                Long.class,
                tx -> pay(tx, "ada", "bob"));
    }

    static long total(Quorate node) {
        List<Long> sums = node.snapshot(all -> all.readEach(ACCOUNTS, new Sum()));
        return sums.stream().mapToLong(Long::longValue).sum();
    }

    static Map<String, Long> recentBalances(Quorate node) {
        return node.transactionClient()
                .snapshot(Duration.ofSeconds(5), all -> all.readEachKey(ACCOUNTS, new Balance()));
    }
}
