package dev.quorate.internal.node.health;

import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.node.ClusterView;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Keeps how long a node has seen each symptom. Not thread-safe.
public final class Symptoms {
    /// What is seen; the subject is in parentheses.
    public enum Kind {
        /// No link (node).
        UNREACHABLE,
        /// No known leader (group).
        LEADERLESS,
        /// Entries that are not applied (group).
        UNAPPLIED,
        /// A replica that has stopped (group).
        STOPPED,
        /// Fewer voters than wanted (group).
        SHORT,
        /// A replica that moves (group).
        REPLICA_MOVE,
        /// vShards that move (source group).
        VSHARD_MOVES,
        /// Replicas that differ (group).
        MISMATCH,
        /// A problem of the node itself (0).
        DEGRADED,
        /// An incomplete restore (0).
        RESTORE,
        /// The node's last backup has failed (0).
        BACKUP_FAILED,

        /// The lane of a compact cluster's group hardly rests (group).
        LANE_BUSY
    }

    /// One symptom.
    ///
    /// @param progress changes when the subject makes progress, so that the age begins again
    public record Symptom(Kind kind, long subject, long progress) {}

    /// A symptom with its age.
    public record Lasting(Symptom symptom, long millis) {}

    private Map<Symptom, Long> sinceNanos = Map.of();

    /// Takes the next sample, and returns its symptoms.
    List<Lasting> update(long nowNanos, NodeSample sample, ClusterView view, HostFacts.Jobs jobs) {
        Map<Symptom, Long> next = new LinkedHashMap<>();
        for (Symptom symptom : of(sample, view, jobs)) {
            next.put(symptom, sinceNanos.getOrDefault(symptom, nowNanos));
        }
        sinceNanos = next;
        return next.entrySet().stream()
                .map(one -> new Lasting(one.getKey(), (nowNanos - one.getValue()) / 1_000_000))
                .toList();
    }

    private static List<Symptom> of(NodeSample sample, ClusterView view, HostFacts.Jobs jobs) {
        List<Symptom> all = ofMetadata(sample.metadata());
        sample.unreachable()
                .forEach(node -> all.add(new Symptom(Kind.UNREACHABLE, node.value(), 0)));
        for (ClusterView.Group group : view.groups()) {
            NodeId leader = group.leader();
            if (leader == null || sample.unreachable().contains(leader)) {
                all.add(new Symptom(Kind.LEADERLESS, group.id().value(), 0));
            }
        }
        for (HealthReport.Replica replica : sample.replicas()) {
            if (!replica.trouble().isEmpty()) {
                all.add(new Symptom(Kind.STOPPED, replica.group(), 0));
            } else if (replica.appliedIndex() < replica.lastIndex()) {
                all.add(new Symptom(Kind.UNAPPLIED, replica.group(), replica.appliedIndex()));
            }
        }
        for (NodeLoad.Group load : sample.loads()) {
            if (load.processorMicros() >= Layout.BUSY_MICROS
                    && Layout.isCompact(sample.metadata())) {
                all.add(new Symptom(Kind.LANE_BUSY, load.group().value(), 0));
            }
        }
        if (!sample.troubles().isEmpty()) {
            all.add(new Symptom(Kind.DEGRADED, 0, 0));
        }
        if (!jobs.backupFailure().isEmpty()) {
            all.add(new Symptom(Kind.BACKUP_FAILED, 0, jobs.backupFailure().hashCode()));
        }
        return all;
    }

    private static List<Symptom> ofMetadata(MetadataView metadata) {
        List<Symptom> all = new ArrayList<>();
        CheckTable checks = new CheckTable(metadata);
        for (GroupInfo group : metadata.routing().groups()) {
            if (group.voters().size() < GroupProblems.wanted(metadata, group)) {
                all.add(new Symptom(Kind.SHORT, group.id().value(), 0));
            }
            if (!checks.record(group.id()).mismatches().isEmpty()) {
                all.add(new Symptom(Kind.MISMATCH, group.id().value(), 0));
            }
        }
        for (MigrationStateTable.Row move : metadata.migrations().rows()) {
            all.add(new Symptom(Kind.REPLICA_MOVE, move.origin().group().value(), move.index()));
        }
        Map<Long, Long> moves = new TreeMap<>();
        for (VShardMoves.Row move : metadata.vshardMoves().rows()) {
            moves.merge(move.source().value(), move.epoch(), Long::sum);
        }
        moves.forEach((group, epochs) -> all.add(new Symptom(Kind.VSHARD_MOVES, group, epochs)));
        RestoreState restore = RestoreState.in(metadata.settings());
        if (restore != null) {
            all.add(new Symptom(Kind.RESTORE, 0, restore.number()));
        }
        return all;
    }
}
