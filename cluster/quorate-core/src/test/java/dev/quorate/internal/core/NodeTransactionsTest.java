package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.session.SlotLog;
import dev.quorate.internal.transaction.CoordinatorEffect;
import dev.quorate.internal.transaction.CoordinatorInput;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A transaction whose commit waits for a busy state machine beyond its deadline.
class NodeTransactionsTest {
    private static final long JOB = 1;

    private final ClusterHarness cluster = new ClusterHarness(3, 1);

    @Test
    void aTickBetweenALateReplyAndItsDeliveryLeavesNoDoubt() {
        cluster.nodes().forEach(node -> cluster.node(node).factory = _ -> new SlotLog());
        cluster.runUntilLed();
        NodeId leader = cluster.nodeWithRole(new GroupId(1), RoleName.LEADER);
        long run = begin(leader);
        cluster.holdEntries();
        cluster.deliver(
                leader,
                new NodeInput.Transact(new CoordinatorInput.Ran(run, 1, List.of(), List.of(), 0)));
        cluster.runMillis(10_000);
        assertThat(cluster.transactionSteps()).noneMatch(CoordinatorEffect.Done.class::isInstance);

        // the reply arrives in a turn in which a tick is due
        cluster.releaseEntries();
        cluster.skipMillis(10);
        cluster.runMillis(50);

        assertThat(cluster.transactionSteps())
                .contains(new CoordinatorEffect.Done(List.of(JOB), null));
    }

    /// Begins a transaction that awaits its result, and returns the number of its run.
    private long begin(NodeId at) {
        long deadlineNanos = cluster.now().nanos() + 2_000_000_000L;
        cluster.deliver(
                at,
                new NodeInput.Transact(
                        new CoordinatorInput.Begin(
                                JOB,
                                CoordinatorInput.Begin.ALONE,
                                0,
                                0,
                                LockSet.of(SlotSet.of(0)),
                                List.of(),
                                deadlineNanos,
                                /* awaitsResult= */ true)));
        cluster.runUntil("the lock", () -> !cluster.transactionSteps().isEmpty());
        assertThat(cluster.transactionSteps())
                .singleElement()
                .isInstanceOf(CoordinatorEffect.Run.class);
        return ((CoordinatorEffect.Run) cluster.transactionSteps().getFirst()).run();
    }
}
