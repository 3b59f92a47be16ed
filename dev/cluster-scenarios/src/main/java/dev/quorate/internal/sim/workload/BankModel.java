package dev.quorate.internal.sim.workload;

import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.Json;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import dev.quorate.sim.ServiceSimulation;
import dev.quorate.sim.ServiceSimulation.Client;
import dev.quorate.sim.ServiceSimulation.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Clients that transfer money between the accounts of two services. The total holds in every
/// snapshot and transaction, and at the end each account has exactly the acknowledged transfers.
public final class BankModel implements ServiceSimulation.Model {
    static final List<Service<TimedAccounts.Order, Boolean, Long>> BANKS =
            List.of(
                    Json.service("current", () -> new TimedAccounts(/* namesDueKeys= */ true)),
                    Json.service("savings", () -> new TimedAccounts(/* namesDueKeys= */ false)));

    public static final Services SERVICES = Services.of(BANKS.get(0), BANKS.get(1));

    /// Two of them share a slot.
    private static final List<String> KEYS = List.of("ada", "{ada}2", "bob", "cy", "dee", "eve");

    private record Holder(Service<TimedAccounts.Order, Boolean, Long> bank, String key) {}

    private static final List<Holder> ALL =
            BANKS.stream()
                    .flatMap(bank -> KEYS.stream().map(key -> new Holder(bank, key)))
                    .toList();

    private final Map<Holder, Long> expected = new HashMap<>();
    private boolean isSnapshotOpen;

    @Override
    public void next(Client client) {
        RandomGenerator random = client.random();
        Holder one = ALL.get(random.nextInt(ALL.size()));
        int kind = random.nextInt(10);
        if (kind < 3) {
            client.write(one.bank(), one.key(), hold(random), _ -> {});
        } else if (kind == 3 && !isSnapshotOpen) {
            isSnapshotOpen = true;
            client.snapshot(
                    BankModel::totals,
                    totals -> {
                        isSnapshotOpen = false;
                        require(List.of(0L, 0L), totals, "the totals of a snapshot");
                    });
        } else if (kind == 4) {
            client.transact(
                    KEYS,
                    tx ->
                            ALL.stream()
                                    .mapToLong(each -> tx.read(each.bank(), each.key(), false))
                                    .sum(),
                    total -> require(new Reply.Value<>(0L), total, "the total of a transaction"));
        } else {
            transfer(client, one, ALL.get(random.nextInt(ALL.size())));
        }
    }

    private static TimedAccounts.Hold hold(RandomGenerator random) {
        return new TimedAccounts.Hold(10, 1 + random.nextLong(100_000));
    }

    private static List<Long> totals(ClusterSnapshot all) {
        return List.of(
                BANKS.stream()
                        .flatMap(bank -> all.readEach(bank, true).stream())
                        .reduce(0L, Long::sum),
                BANKS.stream()
                        .flatMap(bank -> all.readEachKey(bank, false).values().stream())
                        .reduce(0L, Long::sum));
    }

    /// Pays in first, so that a refusal has something to undo.
    private void transfer(Client client, Holder from, Holder to) {
        long amount = 20L * client.random().nextInt(1, 4);
        TimedAccounts.Hold hold = hold(client.random());
        List<String> declared =
                client.random().nextInt(4) == 0 ? List.of(to.key()) : List.of(from.key(), to.key());
        client.transact(
                declared,
                tx -> {
                    tx.write(to.bank(), to.key(), new TimedAccounts.Add(amount));
                    tx.write(to.bank(), to.key(), hold);
                    return tx.write(from.bank(), from.key(), new TimedAccounts.Add(-amount));
                },
                reply -> {
                    if (reply instanceof Reply.Value<Long>) {
                        expected.merge(from, -amount, Long::sum);
                        expected.merge(to, amount, Long::sum);
                    }
                });
    }

    @Override
    public void check(ServiceSimulation.State end) {
        for (Holder one : ALL) {
            require(
                    expected.getOrDefault(one, 0L),
                    end.read(one.bank(), one.key(), false),
                    "the money of " + one);
        }
    }

    private static void require(Object wanted, Object found, String what) {
        if (!wanted.equals(found)) {
            throw new AssertionError(what + ": " + found + " instead of " + wanted);
        }
    }
}
