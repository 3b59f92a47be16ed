package dev.quorate.internal.kvsim.entities;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.kvsim.archive.SimBank;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.entities.RandomEntity.Append;
import dev.quorate.internal.kvsim.entities.RandomEntity.Link;
import dev.quorate.internal.kvsim.entities.RandomEntity.Tip;
import dev.quorate.internal.sim.Prng;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Appends to the chains of a few [RandomEntity]s, and checks every reply against their final
/// state.
public final class RandomEntityClients {
    /// The first two share a slot, and so a revision.
    private static final List<String> KEYS =
            List.of(
                    SimBank.ACCOUNTS.getFirst(),
                    "{" + SimBank.ACCOUNTS.getFirst() + "}twin",
                    SimBank.ACCOUNTS.get(1),
                    SimBank.ACCOUNTS.get(2));

    private static final String CONTENDED = "contended";
    private static final int OVERTAKING_MAX = 100;

    private final SimEntities program;
    private final Prng random;
    private final Function<EntitySimulation.Client, Entity<?>> types;
    private final Map<String, Seen> byKey = new TreeMap<>();
    private long lastId;

    /// What clients have seen of one chain.
    private static final class Seen {
        final List<Tip> tips = new ArrayList<>();
        final Set<Long> acknowledged = new TreeSet<>();
        long length;
    }

    /// @param types gives the type in a client's program
    public RandomEntityClients(
            SimEntities program, Function<EntitySimulation.Client, Entity<?>> types) {
        this.program = program;
        this.types = types;
        random = program.random;
        KEYS.forEach(key -> byKey.put(key, new Seen()));
    }

    private Seen seen(String key) {
        return Objects.requireNonNull(byKey.get(key));
    }

    private void require(boolean holds, String key, Supplier<String> otherwise) {
        if (!holds) {
            throw program.cluster.unsafe("entity " + key + ": " + otherwise.get());
        }
    }

    public void next(EntitySimulation.Client client) {
        Entity<?> type = types.apply(client);
        String key = random.pick(KEYS);
        long known = seen(key).length;
        int kind = random.nextInt(10);
        try {
            if (kind == 0) {
                saw(key, client.ask(type, key, new RandomEntity.Last()), known);
            } else if (kind == 1) {
                saw(
                        key,
                        client.snapshot(all -> all.ask(type, key, new RandomEntity.Last())),
                        known);
            } else if (kind < 4) {
                transact(client, type, key, random.pick(KEYS));
            } else {
                Append append = new Append(++lastId, /* mayFail= */ true);
                appended(key, append, client.ask(type, key, append), known);
                program.count("writes");
            }
        } catch (Refusal refusal) {
            saw(key, refusal.reason(Tip.class).orElseThrow(), known);
            program.count("refusals");
        } catch (EntityException failure) {
            require(failure.kind() == EntityException.Kind.HANDLER_FAILED, key, failure::toString);
            program.count(
                    String.valueOf(failure.getMessage()).contains(" returned")
                            ? "hung calls"
                            : "failures");
        }
    }

    private void transact(EntitySimulation.Client client, Entity<?> type, String from, String to) {
        Append first = new Append(++lastId, /* mayFail= */ false);
        Append second = new Append(++lastId, /* mayFail= */ false);
        List<Tip> tips =
                client.transact(
                        List.of(from, to),
                        tx -> List.of(tx.ask(type, from, first), tx.ask(type, to, second)));
        appended(from, first, tips.getFirst(), 0);
        appended(to, second, tips.getLast(), 0);
        program.count("transactions");
    }

    private void appended(String key, Append append, Tip tip, long known) {
        require(tip.last().orElseThrow().id() == append.id(), key, () -> append + " got " + tip);
        require(
                !tip.isMarked() || !program.hasOldNodes(),
                key,
                () -> "a field was stored before all nodes had it");
        if (tip.isMarked()) {
            program.count("new fields");
        }
        saw(key, tip, known + 1);
        seen(key).acknowledged.add(append.id());
    }

    /// @param lengthMin what the chain had when the call began
    private void saw(String key, Tip tip, long lengthMin) {
        require(tip.length() >= lengthMin, key, () -> tip + " misses an earlier link");
        seen(key).tips.add(tip);
        seen(key).length = Math.max(seen(key).length, tip.length());
    }

    /// Rule E7: a write gets its turn among transactions that queue for its key. One of three
    /// attempts suffices, since a write may also be slow for other reasons.
    public void checkFairness() {
        int fewest =
                IntStream.range(0, 3)
                        .map(_ -> overtakingTransactions())
                        .filter(count -> count < OVERTAKING_MAX)
                        .findFirst()
                        .orElse(OVERTAKING_MAX);
        require(fewest < OVERTAKING_MAX, CONTENDED, () -> "transactions starve its writes");
    }

    private int overtakingTransactions() {
        AtomicInteger commits = new AtomicInteger();
        AtomicBoolean isWritten = new AtomicBoolean();
        for (int caller = 0; caller < 6; caller++) {
            program.spawn(client -> {
                while (!isWritten.get() && commits.get() < OVERTAKING_MAX) {
                    Append append = new Append(++lastId, /* mayFail= */ false);
                    // with a second slot, so that it takes locks on every node
                    client.transact(
                            List.of(CONTENDED, KEYS.getLast()),
                            tx -> tx.ask(types.apply(client), CONTENDED, append));
                    commits.incrementAndGet();
                }
            });
        }
        program.cluster.await(
                "a transaction",
                ClusterRest.LIMIT,
                () -> commits.get() > 0 ? "" : "none has committed");
        program.run(client -> {
            client.ask(types.apply(client), CONTENDED, new Append(++lastId, /* mayFail= */ false));
            isWritten.set(true);
        });
        return commits.get();
    }

    /// Checks the end of a run, after all timers.
    public void check(EntitySimulation.Client client) {
        byKey.forEach((key, seen) -> {
            List<Link> chain = client.ask(types.apply(client), key, new RandomEntity.All());
            for (Tip tip : seen.tips) {
                require(
                        tip.length() <= chain.size()
                                && tip.last()
                                        .equals(
                                                chain.subList(0, (int) tip.length()).stream()
                                                        .reduce((_, last) -> last)),
                        key,
                        () -> "a reply was " + tip + ", but it stores " + chain);
            }
            List<Long> stored =
                    chain.stream()
                            .map(Link::id)
                            .filter(id -> id != RandomEntity.TIMER)
                            .sorted()
                            .toList();
            require(
                    stored.equals(List.copyOf(seen.acknowledged)),
                    key,
                    () -> "it stores the writes " + stored + " instead of " + seen.acknowledged);
            checkLinks(key, chain);
        });
    }

    /// Each link has run on the state after the one before, and each timer has counted once.
    private void checkLinks(String key, List<Link> chain) {
        Link before = new Link(0, 0, 0, /* sets= */ false, 0);
        boolean isSet = false;
        for (Link link : chain) {
            boolean isTimer = link.id() == RandomEntity.TIMER;
            // in a transaction, a write has the time of the timer that it fires
            require(
                    (link.micros() > before.micros()
                                    || (link.micros() == before.micros()
                                            && before.id() == RandomEntity.TIMER))
                            && link.scrap() == (link.noise() % 7 == 0 ? 0 : before.scrap() + 1)
                            && (isTimer ? isSet : !(isSet && link.sets())),
                    key,
                    () -> link + " does not follow its predecessor in " + chain);
            isSet = !isTimer && (isSet || link.sets());
            before = link;
            if (isTimer) {
                program.count("timers");
            }
        }
        require(!isSet, key, () -> "its last timer is lost: " + chain);
    }
}
