package dev.quorate.internal.node;

import dev.quorate.check.Mismatch;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.lane.JournalWorker;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.peer.LinkAdapter;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.node.runtime.Reactor;
import dev.quorate.internal.node.runtime.ReactorCounters;
import dev.quorate.internal.node.runtime.TraceLog;
import dev.quorate.internal.node.runtime.ViewTracker;
import dev.quorate.internal.node.supervision.Subsystems;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.NodeStatus.Counts;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Collects the [NodeStatus] from the subsystems of a running node. Thread-safe.
record StatusReporter(
        MembershipFile catalog,
        long startedNanos,
        ViewTracker view,
        MetadataPort port,
        Reactor reactor,
        JournalWorker journal,
        LinkAdapter adapter,
        TraceLog traces,
        Subsystems subsystems) {
    NodeStatus status(Lifecycle lifecycle) {
        ClusterView seen = view.view();
        return new NodeStatus(
                catalog.cluster(),
                catalog.self(),
                catalog.bootEpoch(),
                lifecycle,
                Duration.ofNanos(System.nanoTime() - startedNanos),
                groups(),
                linksTo(seen),
                counts(),
                traces.events(),
                traces.refusals(),
                subsystems.states().stream()
                        .map(state -> new NodeStatus.Part(state.name(), state.trouble()))
                        .toList());
    }

    private List<NodeStatus.Group> groups() {
        List<NodeStatus.Group> groups = new ArrayList<>();
        for (GroupStatus group : reactor.groups()) {
            String role = group.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
            groups.add(
                    new NodeStatus.Group(
                            group.group(),
                            role,
                            group.term(),
                            group.leader(),
                            nodes(group.configuration().voters()),
                            nodes(group.configuration().outgoing()),
                            nodes(group.configuration().learners()),
                            group.compacted().index() + 1,
                            group.last().index(),
                            group.commitIndex(),
                            group.appliedIndex(),
                            group.trouble() == null ? mismatch(group.group()) : group.trouble()));
        }
        return groups;
    }

    /// How the replicas of a group differ; empty if they are not known to.
    private String mismatch(GroupId group) {
        List<Mismatch> found = new CheckTable(port.view()).record(group).mismatches();
        return found.isEmpty() ? "" : Mismatch.message(group, found);
    }

    private static List<NodeId> nodes(List<Member> members) {
        return members.stream().map(Member::node).toList();
    }

    private List<NodeStatus.Link> linksTo(ClusterView seen) {
        List<NodeStatus.Link> peers = new ArrayList<>();
        for (ClusterView.Node node : seen.nodes()) {
            if (!node.id().equals(catalog.self())) {
                peers.add(new NodeStatus.Link(node.id(), node.links(), node.linkUp()));
            }
        }
        return peers;
    }

    private Counts counts() {
        ReactorCounters.Snapshot counted = reactor.counters();
        return new Counts(
                counted.turns(),
                counted.inputs(),
                counted.applied(),
                counted.rejected(),
                counted.unknown(),
                counted.pending(),
                journal.commits(),
                counted.sent(),
                counted.unsent(),
                adapter.received(),
                adapter.dropped(),
                adapter.malformed());
    }

    /// The number of this node's replicas that make no progress, and the first of them; empty if
    /// there are none.
    String replicaTrouble() {
        List<GroupStatus> troubled =
                reactor.groups().stream().filter(group -> group.trouble() != null).toList();
        return troubled.isEmpty()
                ? ""
                : "%d groups have a problem on this node, first %s: %s"
                        .formatted(
                                troubled.size(),
                                troubled.getFirst().group(),
                                troubled.getFirst().trouble());
    }
}
