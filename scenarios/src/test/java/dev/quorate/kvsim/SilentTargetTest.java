package dev.quorate.kvsim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.message.Write;
import dev.quorate.sim.ApplicationScenario;
import dev.quorate.sim.SimCluster;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Many senders of one group, while the group of their target does not reply. Each queue that is
/// marked as failing costs a write, and a flood of these overloads the cluster.
@Tag("full")
class SilentTargetTest {
    private static final int SENDERS = 300;

    record Send(String to) implements Write<Long> {}

    record Add() implements Write<Long> {}

    private static final Entity<Long> BOX =
            Entity.of("box", 0L)
                    .onWrite(
                            Send.class,
                            (own, send) -> {
                                own.send("box", send.to(), new Add());
                                return 0L;
                            })
                    .onWrite(Add.class, (own, _) -> own.set(own.get() + 1));

    /// For each effect after the last send, when a replica first applied it.
    private final NavigableMap<Long, Long> marks = new TreeMap<>();

    private final class Outage implements ApplicationScenario {
        private final Duration length;

        Outage(Duration length) {
            this.length = length;
        }

        @Override
        public String label() {
            return "silent-target";
        }

        @Override
        public void play(SimCluster cluster) {
            Entities entities = Entities.of(BOX);
            SimEntities program = new SimEntities(cluster, entities, entities);
            try {
                program.start(
                        StoreScenario.STORE_CALM
                                .config(program.random)
                                .withRoomForServices()
                                .withLargeSegments(),
                        1);
                send(program, length);
            } finally {
                program.close();
            }
        }
    }

    private void send(SimEntities program, Duration outage) {
        SimCluster cluster = program.cluster;
        Function<String, GroupId> groupOf =
                key -> cluster.view().routing().groupOf(KeySlot.vshardOf(key.getBytes(UTF_8)));
        String target =
                IntStream.range(0, 100)
                        .mapToObj(i -> "t" + i)
                        .filter(key -> !groupOf.apply(key).equals(groupOf.apply("s")))
                        .findFirst()
                        .orElseThrow();
        program.nodes()
                .forEach(node -> cluster.prolong(node, groupOf.apply(target), outage.toNanos()));
        program.run(_ ->
                program.call(
                        false,
                        node ->
                                node.process()
                                        .join(
                                                CompletableFuture.allOf(
                                                        IntStream.iterate(0, i -> i + 1)
                                                                .mapToObj(i -> "s" + i)
                                                                .filter(key ->
                                                                        groupOf.apply(key)
                                                                                .equals(
                                                                                        groupOf
                                                                                                .apply(
                                                                                                        "s")))
                                                                .limit(SENDERS)
                                                                .map(key ->
                                                                        node.entities()
                                                                                .ref(BOX, key)
                                                                                .askAsync(
                                                                                        new Send(
                                                                                                target)))
                                                                .toArray(
                                                                        CompletableFuture<?>[]
                                                                                ::new)))));
        cluster.simulation().run(Duration.ofMillis(500));
        program.effects =
                (revision, _, _) ->
                        marks.putIfAbsent(revision.micros(), cluster.simulation().trueTimeMicros());
        cluster.simulation().run(outage);
        program.awaitOutboxes();
        program.run(
                client -> assertThat(client.ask(BOX, target, new Add())).isEqualTo(SENDERS + 1));
    }

    @Test
    void aShortPauseFailsOnlyTheRunningDelivery() {
        new Outage(Duration.ofSeconds(5)).run(1);
        assertThat(marks.size()).isLessThan(SENDERS);
    }

    @Test
    void anOutageFailsAllQueuesButFewAtATime() {
        new Outage(Duration.ofSeconds(9)).run(1);
        assertThat(marks.size()).isGreaterThan(SENDERS);
        assertThat(
                        marks.values().stream()
                                .collect(
                                        Collectors.groupingBy(
                                                micros -> micros,
                                                TreeMap::new,
                                                Collectors.counting()))
                                .values()
                                .stream()
                                .skip(1))
                .as("marks in one batch, after those of the running delivery")
                .allMatch(together -> together <= 64);
    }
}
