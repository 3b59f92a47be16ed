package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.client.QuorateClient;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.UnknownOutcomeException;
import dev.quorate.message.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The only writer of some accounts, which therefore predicts every reply. The accounts share their
/// slots with other clients.
final class SoakAccounts {
    record Account(long balance, long writes) {}

    record Earned(Account account, long points) {}

    record Earn() implements Write<Earned> {}

    record Show() implements Read<Account> {}

    record Transfer(String from, String to, long amount) implements Write<Account> {}

    /// The balances of each account, by its number of writes.
    final Map<String, List<Long>> histories = new TreeMap<>();

    private final String name;
    private final SoakCalls calls;
    private final Random random;
    private long steps;

    /// Repeats the last write that had an idempotency key, which must have no further effect.
    /// Faults alone rarely lose the reply to an applied write.
    private Runnable repetition = () -> {};

    SoakAccounts(String name, SoakCalls calls, long seed) {
        this.name = name;
        this.calls = calls;
        random = new Random(seed);
        for (int i = 0; i < 2 * SoakRun.TAGS.size(); i++) {
            histories.put(SoakRun.TAGS.get(i / 2) + name + i, new ArrayList<>(List.of(0L)));
        }
    }

    void step(QuorateClient client) {
        repetition.run();
        repetition = () -> {};
        List<String> keys = new ArrayList<>(histories.keySet());
        Collections.shuffle(keys, random);
        String key = keys.getFirst();
        String id = name + steps++;
        if (random.nextBoolean()) {
            Earned earned = repeated(() -> client.entity("account", key).once(id).ask(new Earn()));
            assertThat(earned.account()).as(key).isEqualTo(add(key, earned.points()));
        } else {
            transfer(
                    client,
                    id,
                    new Transfer(
                            key,
                            keys.getLast(),
                            1 + random.nextLong(1 + 3 * expected(key).balance() / 2)));
        }
        verify(client, keys.getLast());
    }

    private <T> T repeated(Supplier<T> write) {
        T first = calls.call(write);
        repetition = () -> assertThat(calls.call(write)).as("a repeated write").isEqualTo(first);
        return first;
    }

    private void transfer(QuorateClient client, String id, Transfer transfer) {
        // without an idempotency key, a transfer within one slot takes no locks
        boolean hasKey = random.nextBoolean();
        try {
            Account left =
                    hasKey
                            ? repeated(() -> client.once(id).call(transfer))
                            : calls.call(() -> transferWithoutKey(client, transfer));
            assertThat(left).as("%s", transfer).isEqualTo(add(transfer.from(), -transfer.amount()));
            add(transfer.to(), transfer.amount());
        } catch (Refusal _) {
            assertThat(transfer.amount())
                    .as("the refused %s", transfer)
                    .isGreaterThan(expected(transfer.from()).balance());
        }
    }

    /// A write of unknown outcome may be applied for five more seconds. Then a read decides.
    private Account transferWithoutKey(QuorateClient client, Transfer transfer) {
        try {
            return client.call(transfer);
        } catch (UnknownOutcomeException unknown) {
            Account found =
                    CompletableFuture.supplyAsync(
                                    () -> show(client, transfer.from()),
                                    CompletableFuture.delayedExecutor(6, TimeUnit.SECONDS))
                            .join();
            if (found.equals(expected(transfer.from()))) {
                throw unknown;
            }
            return found;
        }
    }

    void verify(QuorateClient client) {
        histories.keySet().forEach(key -> verify(client, key));
    }

    private void verify(QuorateClient client, String key) {
        assertThat(show(client, key)).as(key).isEqualTo(expected(key));
    }

    private Account show(QuorateClient client, String key) {
        return calls.call(() -> client.entity("account", key).ask(new Show()));
    }

    private Account add(String key, long amount) {
        history(key).add(history(key).getLast() + amount);
        return expected(key);
    }

    private Account expected(String key) {
        return new Account(history(key).getLast(), history(key).size() - 1);
    }

    private List<Long> history(String key) {
        return Objects.requireNonNull(histories.get(key));
    }
}
