package dev.quorate.internal.admin.http;

import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.node.health.HealthReport;
import dev.quorate.internal.node.health.HostFacts;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.node.health.ProblemList;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The problems of the whole cluster: the document at `/v1/problems`.
///
/// @param problems the critical ones first
/// @param nodesAsked number of nodes in the cluster
/// @param nodes those that have answered, by id
/// @param verifiedBackup time of the last backup that was read back intact, in ISO 8601; empty
///   without one
public record ProblemsDocument(
        List<ListedProblem> problems,
        int nodesAsked,
        int nodesAnswered,
        List<AnsweringNode> nodes,
        String verifiedBackup) {
    /// One problem.
    ///
    /// @param severity `critical` or `warning`
    /// @param groups all that it concerns; the subject may name only some
    /// @param nodes likewise
    /// @param since in ISO 8601; empty if it is not known
    public record ListedProblem(
            String kind,
            String severity,
            String subject,
            List<Long> groups,
            List<Long> nodes,
            String since,
            String sentence,
            String remedy) {}

    /// A node that has answered.
    ///
    /// @param state of its lifecycle, in one word
    /// @param build empty on a node without an admin interface
    /// @param diskFreeBytes -1 on such a node
    /// @param certificateEnds when the certificate of its links expires, in ISO 8601
    /// @param replicas number of groups that it hosts
    /// @param resources null on such a node
    public record AnsweringNode(
            long id,
            String state,
            String build,
            long uptimeSeconds,
            long diskFreeBytes,
            String certificateEnds,
            int replicas,
            long leads,
            HostFacts.@Nullable Resources resources) {}

    /// The document of a list.
    public static ProblemsDocument of(ProblemList list, Map<String, String> settings) {
        return new ProblemsDocument(
                list.problems().stream().map(ProblemsDocument::listed).toList(),
                list.nodes(),
                list.reports().size(),
                list.reports().stream()
                        .map(ProblemsDocument::node)
                        .sorted(Comparator.comparingLong(AnsweringNode::id))
                        .toList(),
                Objects.toString(BackupVerification.in(settings).good(), ""));
    }

    private static ListedProblem listed(Problem problem) {
        Instant since = problem.since();
        return new ListedProblem(
                problem.kind().label(),
                problem.severity().label(),
                problem.subject(),
                problem.groups().stream().map(GroupId::value).toList(),
                problem.nodes().stream().map(NodeId::value).toList(),
                since == null ? "" : since.truncatedTo(ChronoUnit.SECONDS).toString(),
                problem.sentence(),
                problem.remedy());
    }

    private static AnsweringNode node(HealthReport report) {
        return new AnsweringNode(
                report.node(),
                report.state(),
                report.host().build(),
                report.uptimeSeconds(),
                report.host().diskFreeBytes(),
                report.host().certificates().stream()
                        .filter(one -> one.name().equals(HostFacts.Expiry.LINKS))
                        .map(one -> Instant.ofEpochSecond(one.endSeconds()).toString())
                        .findFirst()
                        .orElse(""),
                report.replicas().size(),
                report.replicas().stream().filter(HealthReport.Replica::leads).count(),
                report.host().resources());
    }
}
