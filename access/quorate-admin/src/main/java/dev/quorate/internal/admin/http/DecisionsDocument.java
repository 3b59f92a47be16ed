package dev.quorate.internal.admin.http;

import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DecisionLog;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationPayload;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The last decisions on replicas, leaders and vShards, oldest first: the document at
/// `/v1/placement/decisions`.
public record DecisionsDocument(List<Decided> decisions) {
    /// One decision.
    ///
    /// @param index of the entry in the log of group 0 that made the change
    /// @param time in ISO 8601
    /// @param groups the groups concerned; of moves of vShards, first the source
    /// @param vshards the vShards that moved
    /// @param nodes the nodes concerned
    /// @param arrived number of these vShards that have arrived
    /// @param pauseMicros longest time for which writes to one of them were paused
    public record Decided(
            long index,
            String time,
            List<Long> groups,
            List<Integer> vshards,
            List<Long> nodes,
            String cause,
            int arrived,
            long pauseMicros) {
        public Decided {
            groups = List.copyOf(groups);
            vshards = List.copyOf(vshards);
            nodes = List.copyOf(nodes);
        }
    }

    public DecisionsDocument {
        decisions = List.copyOf(decisions);
    }

    static DecisionsDocument of(Quorate node) {
        MetadataView view = node.metadata().view();
        return new DecisionsDocument(
                Stream.concat(
                                view.decisions().rows().stream(),
                                view.migrations().rows().stream().map(DecisionsDocument::progress))
                        .sorted(Comparator.comparingLong(DecisionLog.Row::index))
                        .map(DecisionsDocument::decided)
                        .toList());
    }

    /// The last checkpoint of a replica's move in progress.
    private static DecisionLog.Row progress(MigrationStateTable.Row move) {
        MigrationPayload.AddLearner origin = move.origin();
        List<NodeId> nodes = Stream.of(origin.source(), origin.target()).distinct().toList();
        String text = "the move to %s is in phase %s".formatted(origin.target(), move.phase());
        return new DecisionLog.Row(
                move.index(),
                move.stampMicros(),
                Decision.onReplicas(origin.group(), nodes, text),
                0,
                0);
    }

    private static Decided decided(DecisionLog.Row row) {
        Decision decision = row.decision();
        return new Decided(
                row.index(),
                Instant.EPOCH.plus(row.stampMicros() / 1_000_000, ChronoUnit.SECONDS).toString(),
                decision.groups().stream().map(GroupId::value).toList(),
                decision.vshards().stream().map(VShardId::value).toList(),
                decision.nodes().stream().map(NodeId::value).toList(),
                decision.cause(),
                row.arrived(),
                row.pauseMicros());
    }
}
