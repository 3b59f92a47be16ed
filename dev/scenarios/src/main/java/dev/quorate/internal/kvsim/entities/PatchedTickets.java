package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.entity.wire.EntityPage;
import dev.quorate.internal.entity.wire.PatchResult;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.node.EntityRepairs;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// An operator lists and patches entities beside their writers, under faults and moves (rules V9
/// and V10).
public final class PatchedTickets {
    private static final List<String> KEYS =
            CrossSlotMix.TAGS.stream()
                    .flatMap(tag -> Stream.of(tag + "1", tag + "2", tag + "3"))
                    .sorted()
                    .toList();

    /// A ticket with an owner is never closed.
    record Ticket(String state, boolean hasOwner, long edits) {}

    record Reopen(boolean hasOwner) implements Write<Ticket> {}

    private static final Entity<Ticket> TICKET =
            Entity.of("ticket", new Ticket("open", false, 0))
                    .onWrite(
                            Reopen.class,
                            (ticket, reopen) -> {
                                Ticket old = ticket.get();
                                ticket.set(new Ticket("open", reopen.hasOwner(), old.edits() + 1));
                                return old;
                            });

    private final SimEntities program;
    private final Map<String, Long> edits = new TreeMap<>();

    private PatchedTickets(SimEntities program) {
        this.program = program;
    }

    public static Map<String, Integer> play(SimCluster cluster) {
        SimEntities program = new SimEntities(cluster, Entities.of(TICKET), Entities.of(TICKET));
        try {
            new PatchedTickets(program).run();
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void run() {
        program.start(StoreScenario.STORE_CALM.config(program.random), 1);
        program.run(client -> KEYS.forEach(key -> reopen(client, key)));
        program.load(client -> {
            if (program.random.chance(0.2)) {
                closeUnowned();
            } else {
                reopen(client, program.random.pick(KEYS));
            }
        });
        program.cluster.storm(1);
        program.settle();
        program.run(client -> {
            for (String key : KEYS) {
                long expected = edits.getOrDefault(key, 0L);
                require(reopen(client, key).edits() == expected, "a write to " + key + " is lost");
            }
        });
    }

    private Ticket reopen(EntitySimulation.Client client, String key) {
        Ticket old = client.ask(TICKET, key, new Reopen(program.random.nextBoolean()));
        edits.merge(key, 1L, Long::sum);
        require(
                !old.hasOwner() || old.state().equals("open"),
                "a patch has changed " + key + " after it had left the selection");
        return old;
    }

    private void closeUnowned() {
        List<String> all = list(List.of()).stream().map(EntityPage.Listed::key).sorted().toList();
        require(all.equals(KEYS), "the pages have " + all);
        List<EntityRepairs.Edit> patches =
                list(List.of("hasOwner=false")).stream()
                        .map(one ->
                                new EntityRepairs.Edit(
                                        one.key(),
                                        PatchResult.revisionOf(one.value()),
                                        "{\"state\":\"closed\"}"))
                        .toList();
        var _ = onAnyNode(repairs -> repairs.plan(patches));
        onAnyNode(repairs -> repairs.apply(patches))
                .forEach(result -> program.count("patches: " + result.status()));
    }

    private List<EntityPage.Listed> list(List<String> where) {
        List<EntityPage.Listed> found = new ArrayList<>();
        EntityPage.Cursor after = null;
        do {
            EntityPage.Cursor from = after;
            EntityPage page =
                    onAnyNode(repairs ->
                            repairs.list("", where, from, 2 + program.random.nextInt(8)));
            found.addAll(page.entities());
            after = page.last();
        } while (after != null);
        return found;
    }

    private <R> R onAnyNode(Function<EntityRepairs, R> call) {
        return program.call(
                false, node -> call.apply(new EntityRepairs(node.entities(), TICKET.name())));
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw program.cluster.unsafe(otherwise);
        }
    }
}
