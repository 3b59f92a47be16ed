package dev.quorate.internal.admin.http;

import dev.quorate.check.CheckRecord;
import dev.quorate.check.Coverage;
import dev.quorate.check.Mismatch;
import dev.quorate.check.Repair;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.node.ClusterView;
import dev.quorate.node.coordination.ReplicaChecks;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The results of the comparisons of replicas, as one node has them.
///
/// @param index the last entry of group 0 that the node has applied
public record ChecksDocument(long index, List<CheckedGroup> groups) {
    /// One data group.
    ///
    /// @param result `equal`, `different`, `incomplete`, or `pending` until a check or repair has
    ///   ended
    /// @param leader null if the node knows none
    /// @param replicas the nodes with a voting replica
    /// @param checkedAt log time of the last comparison of states, in ISO 8601; empty for none
    /// @param logIndex its position in the group's log
    /// @param dataCompared false if the state machine offers no scan of its rows
    /// @param repair the last one; null for none
    public record CheckedGroup(
            long group,
            String result,
            @Nullable Long leader,
            List<Long> replicas,
            String checkedAt,
            long logIndex,
            boolean dataCompared,
            List<Long> compared,
            List<NotCompared> notCompared,
            List<Difference> mismatches,
            @Nullable LastRepair repair) {
        /// Whether a check or a repair has not ended.
        public boolean waits() {
            return result.equals("pending");
        }
    }

    /// A replica that could not be compared.
    public record NotCompared(long node, String reason) {}

    /// See [Mismatch].
    public record Difference(
            String aspect, List<Integer> vshards, List<List<Long>> sides, String message) {}

    /// See [Repair].
    ///
    /// @param file the copy of the replaced state, in the directory of each node but the source
    public record LastRepair(long from, String phase, String failure, String file) {}

    static ChecksDocument of(ReplicaChecks.Overview overview, ClusterView view) {
        Map<GroupId, ClusterView.Group> known = new HashMap<>();
        view.groups().forEach(group -> known.put(group.id(), group));
        return new ChecksDocument(
                overview.index(),
                overview.groups().stream().map(one -> group(one, known.get(one.group()))).toList());
    }

    private static CheckedGroup group(
            ReplicaChecks.GroupReport report, ClusterView.@Nullable Group seen) {
        CheckRecord record = report.record();
        Coverage last = record.last();
        Repair repair = report.repair();
        NodeId leader = seen == null ? null : seen.leader();
        return new CheckedGroup(
                report.group().value(),
                report.isPending() ? "pending" : record.verdict().name().toLowerCase(Locale.ROOT),
                leader == null ? null : leader.value(),
                seen == null ? List.of() : ids(seen.replicas()),
                last.index() == 0
                        ? ""
                        : Instant.ofEpochMilli(last.stampMicros() / 1_000).toString(),
                last.index(),
                last.hasData(),
                ids(last.compared()),
                last.skipped().stream()
                        .map(one ->
                                new NotCompared(one.node().value(), withMarkedCause(one.reason())))
                        .toList(),
                record.mismatches().stream().map(ChecksDocument::difference).toList(),
                repair == null
                        ? null
                        : new LastRepair(
                                repair.source().node().value(),
                                repair.phase().name().toLowerCase(Locale.ROOT),
                                withMarkedCause(repair.failure()),
                                new NodeDirectory(Path.of(""))
                                        .replaced(report.group(), repair.id())
                                        .toString()));
    }

    /// The cause may be an exception of the application.
    private static String withMarkedCause(String reason) {
        return reason.contains(": ") ? RedactableText.markAfter(": ", reason) : reason;
    }

    private static Difference difference(Mismatch one) {
        return new Difference(
                one.aspect().label(),
                one.vshards(),
                one.sides().stream().map(ChecksDocument::ids).toList(),
                one.describe());
    }

    private static List<Long> ids(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }
}
