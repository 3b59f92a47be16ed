package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.entity.wire.TableReport;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.store.ProblemChecks;
import dev.quorate.internal.node.health.HealthMonitor;
import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A node is not ready once a handler has sent while it was replayed (rule K8). Only the log of an
/// earlier release can cause such a report; `ReleasedDataIT` has one.
class EarlySendTest implements ApplicationScenario {
    private static final HandlerReport EARLY_SENDER =
            new HandlerReport(
                    List.of(),
                    List.of(),
                    OutboxReport.NONE,
                    TableReport.NONE,
                    "cart",
                    List.of(),
                    List.of());

    @Test
    void theNodeIsNotReady() {
        run(1);
    }

    @Override
    public String label() {
        return "early-send";
    }

    @Override
    public void play(SimCluster cluster) {
        Entities entities = Entities.of(Entity.of("cart", 0L));
        SimEntities program = new SimEntities(cluster, entities, entities);
        try {
            program.start(StoreScenario.STORE_CALM.config(program.random).withRoomForServices(), 1);
            NodeId node = program.nodes().getFirst();
            HealthMonitor monitor =
                    program.process(node)
                            .node
                            .startHealth(view -> ProblemChecks.sample(cluster, node, view));
            assertThat(monitor.whyNotReady()).isEmpty();

            monitor.handlers(() -> EARLY_SENDER);

            assertThat(monitor.whyNotReady()).contains("entity cart has sent a message");
        } finally {
            program.close();
        }
    }
}
