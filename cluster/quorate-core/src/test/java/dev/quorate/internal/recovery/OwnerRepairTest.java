package dev.quorate.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.SlotLog;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.GroupStep;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OwnerRepairTest {
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);
    private static final Member SURVIVOR = new Member(new NodeId(1), new ReplicaId(9));
    private static final VShardId MOVED = new VShardId(0);

    private final List<String> removals = new ArrayList<>();

    @Test
    void aGroupThatHasGoneBackLosesItsRowsOfAVShardOfWhichItHasNoRecord() {
        MetadataView view = withOneMove();
        List<GroupFinding> groups = List.of(lost(G1), lost(G2));
        Map<GroupId, LogTail> tails = new TreeMap<>();
        for (GroupFinding found : groups) {
            GroupStep step =
                    new GroupStep(
                            found.group(),
                            SURVIVOR,
                            true,
                            new LogPosition(2, 1),
                            Configuration.of(List.of(SURVIVOR)),
                            Bytes.EMPTY);
            tails.put(found.group(), new LogTail(found, step, List.of(), 1));
        }
        try (SurvivingData data =
                new SurvivingData(new NoSurvivors(), List.of(), groups, view, 0)) {
            assertThat(data.replay()).isTrue();

            new OwnerRepair(view, data, tails, 50).run(data.lockRepair());
        }

        assertThat(removals).contains(G1 + " " + MOVED, G2 + " " + MOVED);
    }

    private static MetadataView withOneMove() {
        List<NodeInfo> nodes =
                List.of(
                        NodeInfo.joining(SURVIVOR.node(), "", "")
                                .withPin(Bytes.wrap(new byte[NodeInfo.PIN_LENGTH])));
        MetadataView view =
                MetadataState.EMPTY
                        .apply(1, 1, Founding.batch(new ClusterId(1, 2), nodes, 2, 1))
                        .state()
                        .apply(
                                2,
                                2,
                                new RoutingChange.ReassignVShard(MOVED, G2, SURVIVOR.node(), 0))
                        .state()
                        .view();
        assertThat(view.routing().hasMoves()).isTrue();
        return view;
    }

    private static GroupFinding lost(GroupId group) {
        return new GroupFinding(group, GroupFinding.State.LOST, null, 0);
    }

    /// Its blank machines record which vShards they are asked to remove.
    private final class NoSurvivors implements Survivors {
        @Override
        public StateMachine blank(GroupId group) {
            SlotLog machine = new SlotLog();
            return (StateMachine)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {TransactionalStateMachine.class},
                            (_, method, arguments) -> {
                                if (method.getName().equals("removing")) {
                                    removals.add(group + " " + arguments[0]);
                                }
                                return method.invoke(machine, arguments);
                            });
        }

        @Override
        public long nowMicros() {
            return 0;
        }

        @Override
        public List<NodeId> nodes() {
            return List.of();
        }

        @Override
        public List<StoredReplica> stored(NodeId node) {
            return List.of();
        }

        @Override
        public @Nullable MetadataSnapshot savedMetadata(NodeId node) {
            return null;
        }

        @Override
        public List<Entry> read(NodeId node, GroupId group, long fromIndex) {
            return List.of();
        }

        @Override
        public StateMachine scratch(NodeId node, GroupId group) {
            return blank(group);
        }
    }
}
