package dev.quorate.internal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.entities.DeliveryStep.Defer;
import dev.quorate.internal.entities.DeliveryStep.DeferInOutage;
import dev.quorate.internal.entities.DeliveryStep.Deferred;
import dev.quorate.internal.entities.DeliveryStep.Deliver;
import dev.quorate.internal.entities.DeliveryStep.Due;
import dev.quorate.internal.entities.DeliveryStep.Effect;
import dev.quorate.internal.entities.DeliveryStep.Failed;
import dev.quorate.internal.entities.DeliveryStep.Input;
import dev.quorate.internal.entities.DeliveryStep.Poll;
import dev.quorate.internal.entities.DeliveryStep.Probe;
import dev.quorate.internal.entities.DeliveryStep.Probed;
import dev.quorate.internal.entity.wire.Deferral;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The steps of deliveries while the group of their target does not reply. Each deferral costs a
/// write.
class MessageDispatcherTest {
    private static final int SENDERS = 400;
    private static final EntityName TARGET = EntityName.of("box", "target");
    private static final DeliveryRoute.Key ROUTE =
            new DeliveryRoute.Key(new GroupId(1), new GroupId(2), 0, "");
    private static final OutboxEntry MESSAGE =
            OutboxEntry.ofMessage(
                    new EntityRequest.Call("box", "target", "Add", 1, Bytes.utf8("{}"), null),
                    1,
                    0,
                    /* isResult= */ false);

    private final MessageDispatcher dispatcher =
            new MessageDispatcher(new DeliveryThrottle(), _ -> true, MinDeadline.NONE);
    private final EntityMachine machine =
            Entities.of(Entity.of("box", 0L)).inMemory().open(new GroupId(1));
    private final OutboxRows rows =
            new OutboxRows(new KeyspaceStore(machine.keyspace(), (_, _) -> 0, _ -> null));

    private List<Effect> step(Input input) {
        return dispatcher.step(input, 0);
    }

    /// Fails the first delivery, and returns the probe that follows.
    private Probe failDelivery() {
        IntStream.range(0, SENDERS)
                .forEach(key -> rows.add(EntityName.of("box", "s" + key), MESSAGE, 1));
        machine.keyspace().entities().takeDue(2).forEach(ticket -> step(new Due(ROUTE, ticket)));
        Deliver first = (Deliver) step(new Poll()).getFirst();
        List<Effect> effects = step(new Failed(first.batch(), "timeout", Set.of()));
        assertThat(effects)
                .filteredOn(Defer.class::isInstance)
                .hasSameSizeAs(first.batch().tickets());
        return (Probe) effects.getLast();
    }

    private Probe failProbes(Probe first, int count) {
        Probe probe = first;
        for (int left = count; left > 0; left--) {
            List<Effect> effects = step(new Probed(probe, /* isUp= */ false));
            assertThat(effects).hasSize(1);
            probe = (Probe) effects.getFirst();
        }
        return probe;
    }

    @Test
    void aShortPauseDefersNoWaitingQueue() {
        Probe last = failProbes(failDelivery(), 3);
        assertThat(step(new Probed(last, /* isUp= */ true)))
                .hasAtLeastOneElementOfType(Deliver.class)
                .doesNotHaveAnyElementsOfTypes(DeferInOutage.class);
    }

    @Test
    void anOutageDefersFewQueuesAtATime() {
        Probe last = failProbes(failDelivery(), 3);
        assertThat(step(new Probed(last, /* isUp= */ false)))
                .filteredOn(DeferInOutage.class::isInstance)
                .hasSize(64);
        assertThat(IntStream.range(0, 32).map(_ -> step(new Deferred(ROUTE)).size()).sum())
                .isEqualTo(32);
    }

    @Test
    void aDeferralHasAShortBackoffHoweverOftenItComes() {
        EntityName sender = EntityName.of("box", "sender");
        EntityName queue = OutboxLayout.queueOf(sender, TARGET);
        rows.add(sender, MESSAGE, 1);
        for (int micros = 2; micros < 12; micros++) {
            rows.defer(queue, Deferral.brief("timeout"), micros);
        }
        assertThat(rows.store().head(queue).timerMicros()).isLessThan(9_000_000);
    }
}
