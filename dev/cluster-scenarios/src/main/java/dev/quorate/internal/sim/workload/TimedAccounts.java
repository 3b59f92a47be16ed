package dev.quorate.internal.sim.workload;

import dev.quorate.service.CommandRefused;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.TransactionalState;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The service of a [BankModel]: accounts whose money can be held back until a timer returns it.
final class TimedAccounts
        implements TransactionalState<
                TimedAccounts.Order, Boolean, Long, Map<String, TimedAccounts.Account>> {
    /// How far an account may be overdrawn. Accounts begin empty, so the total is always 0.
    static final long CREDIT = 100;

    sealed interface Order {}

    record Add(long amount) implements Order {}

    record Hold(long amount, long micros) implements Order {}

    record Account(long free, long held, long untilMicros) {
        static final Account EMPTY = new Account(0, 0, Long.MAX_VALUE);

        long money() {
            return free + held;
        }
    }

    private final boolean namesDueKeys;
    private final Map<String, Account> accounts = new TreeMap<>();

    TimedAccounts(boolean namesDueKeys) {
        this.namesDueKeys = namesDueKeys;
    }

    @Override
    public Long apply(ServiceCommand<Order> order) {
        Account before = accounts.getOrDefault(order.key(), Account.EMPTY);
        Account after =
                switch (order.command()) {
                    case Add(long amount) ->
                            new Account(
                                    before.free() + amount, before.held(), before.untilMicros());
                    case Hold(long amount, long micros) ->
                            new Account(
                                    before.free() - amount,
                                    before.held() + amount,
                                    order.stampMicros() + micros);
                };
        if (after.free() < -CREDIT) {
            throw new CommandRefused(order.key() + " is overdrawn");
        }
        accounts.compute(order.key(), (_, _) -> after.equals(Account.EMPTY) ? null : after);
        return after.money();
    }

    @Override
    public Long query(String key, Boolean isSum) {
        return isSum
                ? accounts.values().stream().mapToLong(Account::money).sum()
                : accounts.getOrDefault(key, Account.EMPTY).money();
    }

    @Override
    public long wakeAtMicros() {
        return accounts.values().stream()
                .mapToLong(Account::untilMicros)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public @Nullable Collection<String> keysDue(long stampMicros) {
        return namesDueKeys
                ? accounts.entrySet().stream()
                        .filter(one -> one.getValue().untilMicros() <= stampMicros)
                        .map(Map.Entry::getKey)
                        .toList()
                : null;
    }

    @Override
    public void wake(long stampMicros) {
        accounts.replaceAll((_, one) ->
                one.untilMicros() <= stampMicros
                        ? new Account(one.money(), 0, Long.MAX_VALUE)
                        : one);
    }

    @Override
    public Map<String, Account> save() {
        return accounts;
    }

    @Override
    public Map<String, Account> save(String key) {
        return Map.of(key, Objects.requireNonNull(accounts.get(key)));
    }

    @Override
    public void load(Map<String, Account> saved) {
        add(saved);
    }

    @Override
    public Collection<String> keys() {
        return accounts.keySet();
    }

    @Override
    public void add(Map<String, Account> saved) {
        accounts.putAll(saved);
    }

    @Override
    public void remove(String key) {
        accounts.remove(key);
    }
}
