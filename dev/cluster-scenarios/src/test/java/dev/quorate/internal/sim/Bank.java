package dev.quorate.internal.sim;

import dev.quorate.service.Codec;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.types.Bytes;
import java.util.Collection;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Accounts that money is paid into and out of.
public class Bank implements MovableState<Long, Long, Long, String> {
    private static final Codec<Long> NUMBER =
            codec(number -> Long.toString(number), text -> Long.valueOf(text));
    private static final Codec<String> TEXT = codec(text -> text, text -> text);

    private final TreeMap<String, Long> accounts = new TreeMap<>();
    private final LongSupplier bonus;

    public Bank(LongSupplier bonus) {
        this.bonus = bonus;
    }

    /// A bank that adds a bonus to each payment by mistake.
    public static Service<Long, Long, Long> service(LongSupplier bonus) {
        return of(() -> new Bank(bonus));
    }

    public static Service<Long, Long, Long> of(Supplier<Bank> state) {
        return Service.of("bank", state, new Service.Codecs<>(NUMBER, NUMBER, NUMBER, TEXT));
    }

    private interface Writing<T> {
        String text(T value);
    }

    private interface Reading<T> {
        T value(String text);
    }

    private static <T> Codec<T> codec(Writing<T> writing, Reading<T> reading) {
        return new Codec<>() {
            @Override
            public Bytes encode(T value) {
                return Bytes.utf8(writing.text(value));
            }

            @Override
            public T decode(Bytes encoded) {
                return reading.value(encoded.toUtf8());
            }
        };
    }

    @Override
    public Long apply(ServiceCommand<Long> payment) {
        long before = accounts.getOrDefault(payment.key(), 0L);
        long after = before + payment.command() + bonus.getAsLong();
        if (after < 0) {
            throw new CommandRefused("only " + before + " left");
        }
        accounts.put(payment.key(), after);
        return after;
    }

    @Override
    public Long query(String key, Long unused) {
        return accounts.getOrDefault(key, 0L);
    }

    @Override
    public String save() {
        StringBuilder rows = new StringBuilder();
        accounts.forEach((key, money) -> rows.append(key + " " + money + "\n"));
        return rows.toString();
    }

    @Override
    public String save(String key) {
        return key + " " + accounts.get(key);
    }

    @Override
    public Collection<String> keys() {
        return accounts.keySet();
    }

    @Override
    public void remove(String key) {
        accounts.remove(key);
    }

    @Override
    public void add(String saved) {
        read(saved);
    }

    @Override
    public void load(String saved) {
        read(saved);
    }

    private void read(String saved) {
        saved.lines()
                .map(row -> row.split(" ", -1))
                .forEach(row -> accounts.put(row[0], Long.valueOf(row[1])));
    }
}
