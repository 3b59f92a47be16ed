package dev.quorate.internal.kvsim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.message.Write;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One entity has many tasks that are slow or hang. Those of its neighbour must run all the same.
@Tag("full")
class StuckTasksTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration SOON = Duration.ofMillis(700);
    private static final int ROUNDS = 12;

    record Start(int count, int bytes) implements Write<Boolean> {}

    record Job(String content) {}

    private static final Entity<Long> BOX =
            Entity.of("box", 0L)
                    .onWrite(
                            Start.class,
                            (own, start) -> {
                                Job job = new Job("x".repeat(start.bytes()));
                                IntStream.range(0, start.count()).forEach(_ -> own.start(job));
                                return true;
                            });

    /// @param length of each task of the entity `stuck`
    /// @param delay within which each task of its neighbour must start, after the first timeout
    private record Backlog(Start start, int concurrency, Duration length, Duration delay)
            implements ApplicationScenario {
        @Override
        public String label() {
            return "stuck-tasks";
        }

        @Override
        public void play(SimCluster cluster) {
            Entities entities = Entities.of(BOX);
            SimEntities program = new SimEntities(cluster, entities, entities);
            program.tasks =
                    scheduler ->
                            Tasks.of()
                                    .on(
                                            Job.class,
                                            concurrency,
                                            TIMEOUT,
                                            (task, _) -> {
                                                program.count(task.key());
                                                if (task.key().equals("stuck")) {
                                                    scheduler.sleep(length.toNanos());
                                                }
                                                return null;
                                            });
            try {
                program.start(
                        StoreScenario.STORE_CALM
                                .config(program.random)
                                .withRoomForServices()
                                .withLargeSegments(),
                        1);
                play(program, neighbourOf("stuck"));
            } finally {
                program.close();
            }
        }

        private void play(SimEntities program, String neighbour) {
            program.run(client -> client.ask(BOX, "stuck", start));
            program.cluster.simulation().run(TIMEOUT.plus(SOON));
            for (int round = 1; round <= ROUNDS; round++) {
                program.run(client -> client.ask(BOX, neighbour, new Start(1, 0)));
                program.cluster.simulation().run(delay);
                assertThat(program.counts.getOrDefault(neighbour, 0)).isGreaterThanOrEqualTo(round);
                program.cluster.simulation().run(TIMEOUT.minus(delay));
            }
        }
    }

    /// A key of the same vShard, in another slot.
    private static String neighbourOf(String key) {
        byte[] own = key.getBytes(UTF_8);
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "k" + i)
                .filter(one -> KeySlot.vshardOf(one.getBytes(UTF_8)).equals(KeySlot.vshardOf(own)))
                .filter(one -> KeySlot.of(one.getBytes(UTF_8)) != KeySlot.of(own))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void sendersTakeTurnsHoweverManyTasksOneHas() {
        new Backlog(new Start(2_500, 0), 2, Duration.ofSeconds(1), Duration.ofSeconds(2)).run(1);
    }

    /// All tasks are of one entity, so only their keys can give them turns, and tickets.
    @Test
    void aTenantWhoseTasksFailSlowlyDoesNotDelayAnother() {
        new ApplicationScenario() {
            @Override
            public String label() {
                return "stuck-tenant";
            }

            @Override
            public void play(SimCluster cluster) {
                Entities entities = Entities.of(BOX);
                SimEntities program = new SimEntities(cluster, entities, entities);
                program.tasks =
                        scheduler ->
                                Tasks.of()
                                        .on(
                                                Job.class,
                                                4,
                                                (_, job) -> {
                                                    if (job.content().isEmpty()) {
                                                        scheduler.sleep(TIMEOUT.toNanos());
                                                        throw new IOException(
                                                                "the endpoint does not answer");
                                                    }
                                                    program.count("healthy");
                                                    return null;
                                                })
                                        .withFairness(Job.class, Job::content);
                try {
                    program.start(
                            StoreScenario.STORE_CALM
                                    .config(program.random)
                                    .withRoomForServices()
                                    .withLargeSegments(),
                            1);
                    program.run(client -> client.ask(BOX, "shared", new Start(2_500, 0)));
                    cluster.simulation().run(TIMEOUT.multipliedBy(2).plus(SOON));
                    for (int round = 1; round <= ROUNDS; round++) {
                        program.run(client -> client.ask(BOX, "shared", new Start(1, 1)));
                        cluster.simulation().run(SOON);
                        assertThat(program.counts.getOrDefault("healthy", 0)).isEqualTo(round);
                    }
                } finally {
                    program.close();
                }
            }
        }.run(1);
    }

    @Test
    void largeTasksLeaveTicketsForOtherSlots() {
        new Backlog(new Start(2, 600_000), 8, Duration.ofMillis(4_300), SOON).run(1);
    }

    @Test
    void aSenderWithTimeoutsLeavesHalfOfThePlaces() {
        new Backlog(new Start(100, 0), 4, Duration.ofMillis(4_300), SOON).run(1);
    }

    @Test
    void oneSenderCannotTakeAllThreadsForHungAttempts() {
        new Backlog(new Start(400, 0), 64, Duration.ofHours(1), SOON).run(1);
    }
}
