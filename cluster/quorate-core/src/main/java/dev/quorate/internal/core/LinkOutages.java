package dev.quorate.internal.core;

import dev.quorate.internal.machine.CauseWords;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Keeps since when each link of a node is down, and explains errors by a lost quorum.
public final class LinkOutages {

    private final NodeId self;
    private final long startedMicros;
    private final Set<NodeId> linked = new TreeSet<>();
    private final Map<NodeId, Long> lostMicros = new TreeMap<>();

    LinkOutages(NodeId self, long startedMicros) {
        this.self = self;
        this.startedMicros = startedMicros;
    }

    void changed(NodeId peer, boolean up, long wallMicros) {
        if (up) {
            linked.add(peer);
        } else if (linked.remove(peer)) {
            lostMicros.put(peer, wallMicros);
        }
    }

    /// Whether a node is this one, or has a link to it.
    boolean reaches(NodeId node) {
        return node.equals(self) || linked.contains(node);
    }

    /// Names the missing voters if this node reaches no majority of them; otherwise empty.
    String lostQuorum(GroupId group, List<Member> voters) {
        List<NodeId> missing =
                voters.stream()
                        .map(Member::node)
                        .filter(node -> !node.equals(self) && !linked.contains(node))
                        .sorted()
                        .toList();
        int tolerated = (voters.size() - 1) / 2;
        if (missing.size() <= tolerated) {
            return "";
        }
        long micros =
                missing.stream()
                        .map(node -> lostMicros.getOrDefault(node, startedMicros))
                        .sorted()
                        .toList()
                        .get(tolerated);
        return group
                + CauseWords.NO_QUORUM
                + self
                + " cannot reach "
                + String.join(", ", missing.stream().map(NodeId::toString).toList())
                + " of its "
                + voters.size()
                + " voters since "
                + Instant.ofEpochSecond(micros / 1_000_000)
                + "; see `quorate health`";
    }
}
