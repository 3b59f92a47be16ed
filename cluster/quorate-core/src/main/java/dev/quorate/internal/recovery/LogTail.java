package dev.quorate.internal.recovery;

import dev.quorate.internal.raft.Entry;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.LogExtension;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects the [LogExtension] of one group.
final class LogTail {
    private final GroupId group;
    private final NodeId node;
    private final SortedMap<NodeId, Long> followers = new TreeMap<>();
    private final List<Entry> entries = new ArrayList<>();
    private final LogPosition start;
    private final long startMicros;

    /// @param step null for a group that is available
    /// @param replicas the group's survivors
    /// @param lastMicros the latest log time of any group: that of a vShard must not go back (rule
    ///   R19)
    LogTail(
            GroupFinding found,
            @Nullable GroupStep step,
            List<SurvivingReplica> replicas,
            long lastMicros) {
        group = found.group();
        SurvivingReplica best = found.best();
        if (step != null) {
            node = step.leader().node();
            start = step.end();
        } else {
            node = Objects.requireNonNull(best).node();
            start = new LogPosition(RecoveryPlan.unusedTerm(replicas), best.last().index());
            addFollowers(best, replicas);
        }
        startMicros = lastMicros + start.index() - (best == null ? 0 : best.last().index());
        add(Entry.Kind.NOOP, Bytes.EMPTY);
    }

    /// A replica that lacks compacted entries gets no copy: it lacks committed ones, so it cannot
    /// win.
    private void addFollowers(SurvivingReplica best, List<SurvivingReplica> replicas) {
        Set<ReplicaId> others = new TreeSet<>();
        for (SurvivingReplica one : replicas) {
            long common = one.commonIndex(best);
            if (one.isInstalling() || common < best.stored().log().compacted().index()) {
                others.add(one.member().replica());
            } else if (!one.node().equals(node)) {
                followers.put(one.node(), common + 1);
            }
        }
        if (!GroupFinding.isElectable(best, replicas)
                || best.configuration().hasQuorum(others::contains)) {
            throw RecoveryRefused.installing(group);
        }
    }

    /// Index of the next entry.
    long nextIndex() {
        return start.index() + entries.size() + 1;
    }

    Entry add(Entry.Kind kind, Bytes payload) {
        entries.add(
                new Entry(
                        start.term(),
                        nextIndex(),
                        startMicros + entries.size() + 1,
                        kind,
                        payload));
        return entries.getLast();
    }

    LogExtension extension() {
        return new LogExtension(group, node, followers, entries);
    }
}
