package dev.quorate.internal.node.runtime;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;

/// Approximate sizes of the vShards that this node stores. The lanes of the state machines measure
/// them when they are asked, because storage may block its caller.
final class StoredSizes {

    private final StateMachineFactory factory;
    private final UserCode code;
    private final AtomicReferenceArray<ClusterView> asked;
    private final Map<Integer, List<NodeLoad.Stored>> answers = new ConcurrentHashMap<>();

    StoredSizes(StateMachineFactory factory, int lanes, UserCode code) {
        this.code = code;
        this.factory = factory;
        asked = new AtomicReferenceArray<>(lanes);
    }

    /// Asks all lanes to measure. Any thread.
    ///
    /// @param view the groups with a replica here, and their vShards
    void ask(ClusterView view) {
        answers.clear();
        for (int lane = 0; lane < asked.length(); lane++) {
            asked.set(lane, view);
        }
    }

    /// The sizes, once after each [#ask], when all lanes have measured; otherwise empty. Any
    /// thread.
    List<NodeLoad.Stored> take() {
        if (answers.size() < asked.length()) {
            return List.of();
        }
        List<NodeLoad.Stored> all = new ArrayList<>();
        answers.values().forEach(all::addAll);
        answers.clear();
        return List.copyOf(all);
    }

    /// Measures the groups of a lane if it was asked to; called by this lane.
    void measure(int lane) {
        ClusterView view = asked.getAndSet(lane, null);
        if (view == null) {
            return;
        }
        Map<GroupId, List<VShardId>> owned = new TreeMap<>();
        for (ClusterView.Group group : view.groups()) {
            boolean isOfLane = group.id().value() % asked.length() == lane;
            if (isOfLane && group.replicas().contains(view.self())) {
                owned.put(group.id(), new ArrayList<>());
            }
        }
        for (int v = 0; v < view.groupOfVShard().size(); v++) {
            List<VShardId> vshards = owned.get(view.groupOfVShard().get(v));
            if (vshards != null) {
                vshards.add(new VShardId(v));
            }
        }
        List<NodeLoad.Stored> stored = new ArrayList<>();
        owned.forEach((group, vshards) -> stored.addAll(measure(group, vshards)));
        answers.put(lane, stored);
    }

    private List<NodeLoad.Stored> measure(GroupId group, List<VShardId> vshards) {
        List<NodeLoad.Stored> stored = new ArrayList<>();
        code.in(group)
                .run(
                        "storedBytes of the factory",
                        () -> {
                            List<Long> sizes =
                                    vshards.isEmpty()
                                            ? List.of()
                                            : factory.storedBytes(group, vshards);
                            for (int i = 0; i < sizes.size(); i++) {
                                stored.add(new NodeLoad.Stored(vshards.get(i), sizes.get(i)));
                            }
                        });
        return stored;
    }
}
