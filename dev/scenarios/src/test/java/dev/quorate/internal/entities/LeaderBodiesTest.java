package dev.quorate.internal.entities;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.types.SlotSet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Only the node that has submitted a transaction has its body.
@Tag("full")
class LeaderBodiesTest {
    record Add() implements Write<Long> {}

    private static final Entity<Long> COUNTER =
            Entity.of("counter", 0L).onWrite(Add.class, (one, _) -> one.set(one.get() + 1));

    /// A node gets there if it loses its leadership after it has asked whether it leads.
    @Test
    void aFollowerDoesNotForwardTheRequest(@TempDir Path directory) {
        SlotSet slots = SlotSet.ofKey("k".getBytes(UTF_8));
        try (TestCluster cluster = TestCluster.start(directory, Entities.of(COUNTER))) {
            assertThat(
                            IntStream.rangeClosed(1, 3)
                                    .mapToObj(cluster::node)
                                    .map(node -> submit(node, slots)))
                    .filteredOn(outcome ->
                            outcome instanceof Outcome.Rejected rejected
                                    && rejected.retry() == Outcome.Retry.REDIRECT)
                    .isNotEmpty();
        }
    }

    private static Outcome submit(Quorate node, SlotSet slots) {
        // afterwards this node knows the leader
        var _ = node.entity(COUNTER, "k").ask(new Add());
        LeaderBodies bodies = new LeaderBodies();
        bodies.start(node.internal());
        var request = new EntityHost.EffectRequest("k", slots, /* id= */ null, /* caller= */ 1);
        return bodies.submit(request, _ -> null, Duration.ofSeconds(30)).join();
    }
}
