package dev.quorate.internal.kvsim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.message.Write;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    /// The time from the end of the obstacle to the last delivery.
    private Duration delay = Duration.ZERO;

    private enum Obstacle {
        SILENT_GROUP,
        /// The group replies, but deliveries time out, as they do under overload.
        LOCKED_TARGET
    }

    private final class Outage implements ApplicationScenario {
        private final Obstacle obstacle;
        private final Duration length;
        private final int senders;

        Outage(Obstacle obstacle, int seconds, int senders) {
            this.obstacle = obstacle;
            this.senders = senders;
            length = Duration.ofSeconds(seconds);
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
                play(program);
            } finally {
                program.close();
            }
        }

        private void play(SimEntities program) {
            SimCluster cluster = program.cluster;
            Function<String, GroupId> groupOf =
                    key -> cluster.view().routing().groupOf(KeySlot.vshardOf(key.getBytes(UTF_8)));
            GroupId source = groupOf.apply("s");
            String target =
                    keys("t")
                            .filter(key -> !groupOf.apply(key).equals(source))
                            .findFirst()
                            .orElseThrow();
            long endMicros = cluster.simulation().trueTimeMicros() + length.toNanos() / 1_000;
            switch (obstacle) {
                case SILENT_GROUP ->
                        program.nodes()
                                .forEach(node ->
                                        cluster.prolong(
                                                node, groupOf.apply(target), length.toNanos()));
                case LOCKED_TARGET -> lock(program, target);
            }
            send(
                    program,
                    keys("s")
                            .filter(key -> groupOf.apply(key).equals(source))
                            .limit(senders)
                            .toList(),
                    target);
            cluster.simulation().run(Duration.ofMillis(500));
            program.effects =
                    (revision, _, _) ->
                            marks.putIfAbsent(
                                    revision.micros(), cluster.simulation().trueTimeMicros());
            cluster.simulation().run(length);
            program.awaitOutboxes();
            delay = Duration.ofNanos(1_000 * (cluster.simulation().trueTimeMicros() - endMicros));
            program.run(client ->
                    assertThat(client.ask(BOX, target, new Add())).isEqualTo(senders + 1));
        }

        private void lock(SimEntities program, String key) {
            program.run(_ ->
                    program.call(
                            false,
                            node -> {
                                CompletableFuture<Boolean> locked = new CompletableFuture<>();
                                var _ =
                                        node.transactions()
                                                .withDeadline(length.plusSeconds(5))
                                                .transactAsync(
                                                        List.of(key, "other"),
                                                        _ -> {
                                                            locked.complete(true);
                                                            node.process().sleep(length.toNanos());
                                                            return true;
                                                        });
                                return node.process().join(locked);
                            }));
        }
    }

    private static Stream<String> keys(String prefix) {
        return IntStream.iterate(0, i -> i + 1).mapToObj(i -> prefix + i);
    }

    private static void send(SimEntities program, List<String> senders, String target) {
        program.run(_ ->
                program.call(
                        false,
                        node -> {
                            List<CompletableFuture<Long>> replies =
                                    senders.stream()
                                            .map(key ->
                                                    node.entities()
                                                            .ref(BOX, key)
                                                            .askAsync(new Send(target)))
                                            .toList();
                            return replies.stream().map(node.process()::join).toList();
                        }));
    }

    @Test
    void deliveriesThatHaveTimedOutAreRetriedSoon() {
        new Outage(Obstacle.LOCKED_TARGET, 50, 1).run(1);
        assertThat(delay).isLessThan(Duration.ofSeconds(12));
    }

    @Test
    void theBackoffInAnOutageGrowsWithItsLengthAndStaysBelowHalfOfIt() {
        new Outage(Obstacle.SILENT_GROUP, 140, 1).run(1);
        assertThat(delay).isLessThan(Duration.ofSeconds(75));
        assertThat(marks).hasSizeLessThan(15);
    }

    @Test
    void aShortPauseFailsOnlyTheRunningDelivery() {
        new Outage(Obstacle.SILENT_GROUP, 5, SENDERS).run(1);
        assertThat(marks.size()).isLessThan(SENDERS);
    }

    @Test
    void anOutageFailsAllQueuesButFewAtATime() {
        new Outage(Obstacle.SILENT_GROUP, 9, SENDERS).run(1);
        assertThat(marks.size()).isGreaterThan(SENDERS);
        // the marks of the running delivery may take several batches, within a few milliseconds
        long laterMicros = marks.firstEntry().getValue() + 100_000;
        assertThat(
                        marks.values().stream()
                                .filter(micros -> micros > laterMicros)
                                .collect(
                                        Collectors.groupingBy(
                                                micros -> micros,
                                                TreeMap::new,
                                                Collectors.counting()))
                                .values())
                .as("marks in one batch, after those of the running delivery")
                .isNotEmpty()
                .allMatch(together -> together <= 64);
    }
}
