package dev.quorate.internal.sim.cluster;

import dev.quorate.check.Aspect;
import dev.quorate.check.Mismatch;
import dev.quorate.internal.check.CheckEntry;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.sim.RegisterMachine;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The fault that changes a replica's state, and the invariants of checks and repairs: only what
/// the fault has changed is reported, no state is replaced without a copy, and every state after a
/// repair derives from its source.
public final class DivergenceCheck {
    private final World world;
    private final List<SimNode> nodes;
    // the value of the source at the time of each proposal of a replacement
    private final Map<LogPosition, Long> proposed = new HashMap<>();
    private final TreeMap<Long, Long> committed = new TreeMap<>();
    private @Nullable GroupId changed;

    DivergenceCheck(World world, List<SimNode> nodes) {
        this.world = world;
        this.nodes = nodes;
    }

    /// Changes the state of a replica, if the node has one. All changes of a run are in one group.
    public void change(NodeId node, GroupId group, long value) {
        changed = group;
        if (node(node).machines().get(group) instanceof RegisterMachine machine) {
            world.event(node.value(), "the state of " + group + " changes to " + value);
            machine.stray(value);
        }
    }

    boolean isChanged(GroupId group) {
        return group.equals(changed);
    }

    /// The value in which the replicas may differ.
    public long valueOn(NodeId node, GroupId group) {
        return node(node).machines().get(group) instanceof RegisterMachine machine
                ? machine.stray()
                : 0;
    }

    /// The operator has given up the sources of all repairs so far.
    public void abandonSources() {
        proposed.clear();
        committed.clear();
    }

    void reported(GroupId group, List<Mismatch> found) {
        if (world.programsDiffer) {
            return;
        }
        for (Mismatch one : found) {
            if (!isChanged(group)
                    || one.aspect() != Aspect.DATA
                    || !one.vshards().equals(List.of((int) RegisterState.STRAY))) {
                throw world.unsafe(
                        "a divergence or a false alarm: " + Mismatch.message(group, found));
            }
        }
    }

    void effect(NodeId node, NodeEffect effect) {
        if (effect instanceof NodeEffect.WriteLog(long _, GroupId group, RaftEffect.Persist persist)
                && isChanged(group)) {
            persist.entries().forEach(entry -> written(group, entry));
        } else if (effect instanceof NodeEffect.Apply(GroupId group, List<Entry> entries, _)
                && isChanged(group)) {
            entries.forEach(entry -> applies(node, group, entry));
        }
    }

    private void written(GroupId group, Entry entry) {
        if (GroupEntry.checkIn(entry) instanceof CheckEntry.Replace(long repair, Member source)
                && proposed.putIfAbsent(entry.position(), valueOn(source.node(), group)) == null) {
            List<Member> voters =
                    node(source.node())
                            .status(group)
                            .map(status -> status.configuration().voters())
                            .orElse(List.of());
            for (Member voter : voters) {
                if (!voter.equals(source)
                        && !node(voter.node()).storage.replaced.has(group, repair)) {
                    throw world.unsafe(
                            "%s of %s is replaced without a copy".formatted(voter, group));
                }
            }
        }
    }

    private void applies(NodeId node, GroupId group, Entry entry) {
        Long value = proposed.get(entry.position());
        if (value != null) {
            committed.put(entry.index(), value);
        }
        Map.Entry<Long, Long> last = committed.floorEntry(entry.index());
        if (last != null && last.getValue() != valueOn(node, group)) {
            throw world.unsafe(
                    "%s applies entry %d of %s to a state that is not that of the repair's source"
                            .formatted(node, entry.index(), group));
        }
    }

    private SimNode node(NodeId id) {
        return nodes.get((int) id.value() - 1);
    }
}
