package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.kvsim.EntityScenario;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.service.Since;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EntitySimulationTest {
    record Hit() implements Write<Long> {}

    record Count(long hits) {}

    record Stamped(long hits, @Since(2) long last) {}

    private static final Entity<Count> OLD =
            Entity.of("hits", new Count(0))
                    .onWrite(
                            Hit.class, (one, _) -> one.set(new Count(one.get().hits() + 1)).hits());

    private record Hits(Entity<?> newer) implements EntitySimulation.Model {
        @Override
        public void next(EntitySimulation.Client client) {
            client.ask(
                    client.isUpgraded() ? newer : OLD, "k" + client.random().nextInt(3), new Hit());
        }

        @Override
        public void check(EntitySimulation.Client client) {
            assertThat(client.ask(newer, "k0", new Hit())).isPositive();
        }
    }

    @Test
    @Tag("full")
    void fixedSeedsCoverEveryOperation() {
        assertThat(EntityScenario.ENTITIES.count(1, 6))
                .containsKeys(
                        "writes",
                        "refusals",
                        "failures",
                        "transactions",
                        "snapshots",
                        "scans",
                        "repeated writes",
                        "watched writes",
                        "watched timers");
    }

    @Test
    void aHandlerNeedNotBeDeterministic() {
        AtomicLong outside = new AtomicLong();
        Entity<Count> type =
                Entity.of("hits", new Count(0))
                        .onWrite(
                                Hit.class,
                                (one, _) -> {
                                    one.set(new Count(outside.incrementAndGet()));
                                    return 1L;
                                });
        EntitySimulation.of(Entities.of(type), () -> new Hits(type)).seeds(1, 1).run();
        assertThat(outside).hasValueGreaterThan(1);
    }

    record Marked(long hits, boolean isMarked) {}

    record IsMarked() implements Read<Boolean> {}

    @Test
    @Tag("full")
    void aRehearsalRunsBackfills() {
        Entity<Marked> next =
                Entity.of("hits", new Marked(0, false))
                        .onWrite(
                                Hit.class,
                                (one, _) ->
                                        one.set(
                                                        new Marked(
                                                                one.get().hits() + 1,
                                                                one.get().isMarked()))
                                                .hits())
                        .onRead(IsMarked.class, (one, _) -> one.get().isMarked())
                        .backfill("mark", one -> one.set(new Marked(one.get().hits(), true)));
        EntitySimulation.Model model =
                new EntitySimulation.Model() {
                    @Override
                    public void next(EntitySimulation.Client client) {
                        new Hits(next).next(client);
                    }

                    @Override
                    public void check(EntitySimulation.Client client) {
                        assertThat(client.askEach(next, new IsMarked()))
                                .hasSize(3)
                                .doesNotContainValue(false);
                    }
                };
        EntitySimulation.rollout(Entities.of(OLD), Entities.of(next), () -> model)
                .seeds(1, 1)
                .run();
    }

    @Test
    void aRehearsalFindsAnOldMessageThatFillsANewField() {
        Entity<Stamped> bad =
                Entity.of("hits", new Stamped(0, 0))
                        .onWrite(
                                Hit.class,
                                (one, _) -> one.set(new Stamped(one.get().hits() + 1, 7)).hits());
        assertThatThrownBy(
                        EntitySimulation.rollout(
                                                Entities.of(OLD),
                                                Entities.of(bad),
                                                () -> new Hits(bad))
                                        .seeds(1, 1)
                                ::run)
                .hasMessageContaining("ask isActive(2)");
    }
}
