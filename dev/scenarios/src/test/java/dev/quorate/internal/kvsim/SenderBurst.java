package dev.quorate.internal.kvsim;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import java.time.Duration;
import java.util.Map;

/// One entity that sends with every write, faster than deliveries can follow, until its outbox is
/// full (rule M9). All writes must end, and all messages must arrive once and in order.
final class SenderBurst {
    private static final int WRITERS = 64;
    private static final int SINGLE_WRITES = 3_000;

    /// Later writes send so many messages, which fills the outbox with fewer entries.
    private static final int MANY = 50;

    /// No ordinary rest of the sender has room for so many writes.
    private static final int BURST_WRITES = 20 * WRITERS;

    record Emit(int count) implements Write<Long> {}

    record Numbered(long number) implements Write<Long> {}

    record Count() implements Read<Long> {}

    private final String sender = CrossSlotMix.TAGS.getFirst();
    private final String target;
    private final Entity<Long> type =
            Entity.of("relay", 0L)
                    .onWrite(Emit.class, this::emit)
                    .onWrite(Numbered.class, this::receive)
                    .onRead(Count.class, (one, _) -> one.get());
    private final SimEntities program;
    private long requested;
    private long received;
    private int writesSinceDelivery;
    private int writers;
    private boolean wasFull;

    SenderBurst(SimCluster cluster) {
        target = CrossSlotMix.TAGS.get(cluster.random().nextInt(1, CrossSlotMix.TAGS.size()));
        Entities entities = Entities.of(type);
        program = new SimEntities(cluster, entities, entities);
    }

    private long emit(EntityHandle<Long> one, Emit emit) {
        for (int i = 1; i <= emit.count(); i++) {
            one.send("relay", target, new Numbered(one.get() + i));
        }
        if (++writesSinceDelivery == BURST_WRITES && emit.count() == 1) {
            program.count("bursts");
        }
        wasFull |= one.get() + emit.count() - received > EntityLimits.OUTBOX_ITEMS;
        return one.set(one.get() + emit.count());
    }

    /// After a message that is out of order, the count stays negative.
    private long receive(EntityHandle<Long> one, Numbered message) {
        writesSinceDelivery = 0;
        received = message.number();
        return one.set(message.number() == one.get() + 1 ? message.number() : -1);
    }

    Map<String, Integer> play() {
        try {
            program.start(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments(),
                    1);
            program.run(client -> {
                var _ = client.ask(type, sender, new Emit(0));
                EntityRef ref = program.call(false, node -> node.entities().ref(type, sender));
                for (writers = 0; writers < WRITERS; writers++) {
                    write(ref.withDeadline(Duration.ofMinutes(1)));
                }
            });
            program.cluster.await(
                    "the writes", ClusterRest.LIMIT, () -> writers == 0 ? "" : writers + " wait");
            if (wasFull) {
                program.count("full outboxes");
            }
            program.cluster.storm(0.5);
            program.settle();
            program.awaitOutboxes();
            program.run(this::check);
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void write(EntityRef ref) {
        if (wasFull || requested > 2L * EntityLimits.OUTBOX_ITEMS) {
            writers--;
            return;
        }
        int count = requested < SINGLE_WRITES ? 1 : MANY;
        requested += count;
        var _ =
                ref.askAsync(new Emit(count))
                        .whenComplete((_, failure) ->
                                program.cluster.after(
                                        0,
                                        () -> {
                                            if (failure != null) {
                                                throw program.cluster.unsafe(
                                                        "a write of a hot sender has failed: "
                                                                + failure);
                                            }
                                            write(ref);
                                        }));
    }

    private void check(EntitySimulation.Client client) {
        long count = client.ask(type, target, new Count());
        if (count != requested) {
            throw program.cluster.unsafe(
                    "the target has counted " + count + " of " + requested + " messages");
        }
    }
}
