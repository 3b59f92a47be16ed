package dev.quorate.internal.node.health;

import dev.quorate.internal.types.RedactableText;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Derives the problems of a cluster from what its nodes report. Pure.
public final class ProblemRules {
    private ProblemRules() {}

    /// The problems, the critical ones first.
    ///
    /// @param metadata of the gathering node
    /// @param reports of the nodes that have answered, the gathering node's first
    public static List<Problem> of(MetadataView metadata, List<HealthReport> reports, Instant now) {
        Evidence evidence = new Evidence(metadata, reports, now);
        List<Problem> all = new ArrayList<>(NodeProblems.of(evidence));
        all.addAll(CredentialProblems.of(metadata));
        all.addAll(QuotaProblems.of(evidence));
        all.addAll(DiskSpaceProblems.of(evidence));
        all.addAll(GroupProblems.of(evidence));
        all.addAll(BackupProblems.of(evidence));
        all.addAll(HandlerProblems.of(evidence));
        all.addAll(
                StuckTransactions.problems(
                        reports.stream().flatMap(report -> report.waits().stream()).toList(), now));
        all.addAll(
                refusals(
                        evidence,
                        all.stream()
                                .map(Problem::vshards)
                                .reduce(VShardSet.NONE, VShardSet::union)));
        all.sort(Comparator.comparing(Problem::severity).thenComparing(Problem::kind));
        return all;
    }

    /// Requests that keep failing, although no other problem explains it.
    private static List<Problem> refusals(Evidence evidence, VShardSet explained) {
        List<Problem> problems = new ArrayList<>();
        for (HealthReport report : evidence.reports()) {
            List<HealthReport.Refusal> refusals =
                    report.refusals().stream()
                            .filter(one -> !explained.contains(one.vshard()))
                            .toList();
            refusals.stream()
                    .max(Comparator.comparingLong(HealthReport.Refusal::millis))
                    .ifPresent(oldest -> {
                        VShardSet closed =
                                VShardSet.of(
                                        refusals.stream()
                                                .map(one -> new VShardId(one.vshard()))
                                                .toList());
                        problems.add(
                                Problem.Kind.VSHARDS_UNSERVED
                                        .critical(
                                                report.id(),
                                                "Requests for %s keep failing on %s: %s."
                                                        .formatted(
                                                                Evidence.names(closed.toList()),
                                                                report.id(),
                                                                RedactableText.mark(
                                                                        oldest.cause())),
                                                "Follow the remedy in that cause, or solve the"
                                                        + " other problems first. Then see `quorate"
                                                        + " groups` for moves and `quorate"
                                                        + " transactions` for locks.")
                                        .begunAt(evidence.ago(oldest.millis()))
                                        .closing(closed));
                    });
        }
        return problems;
    }
}
