package dev.quorate.internal.node.health;

import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.entity.wire.TableReport;
import dev.quorate.internal.types.RedactableText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The problems of tables of entities, and of their indexes. Pure.
final class TableProblems {
    /// Each start of a node opens its indexes, which is no problem.
    private static final long BUILDING_SECONDS_MIN = 3;

    private TableProblems() {}

    static List<Problem> of(Evidence evidence) {
        List<Problem> all = new ArrayList<>();
        Set<String> unfit = new TreeSet<>();
        for (HealthReport report : evidence.reports()) {
            TableReport own =
                    Objects.requireNonNullElse(report.handlers(), HandlerReport.NONE).tables();
            unfit.addAll(own.unfit());
            List<String> building =
                    own.indexes().stream()
                            .filter(one -> one.buildingSeconds() >= BUILDING_SECONDS_MIN)
                            .map(one ->
                                    String.format(
                                            Locale.ROOT,
                                            "%s at %.0f %% of %,d entities",
                                            one.name(),
                                            100 * one.progress(),
                                            one.rows()))
                            .toList();
            if (!building.isEmpty()) {
                all.add(
                        Problem.Kind.INDEX_BUILDING.warning(
                                report.id(),
                                "Node %d is building indexes: %s."
                                        .formatted(
                                                report.id().value(), String.join(", ", building)),
                                "Wait. Meanwhile its lookups scan, and searches need another"
                                        + " replica."));
            }
            if (!own.failures().isEmpty()) {
                all.add(
                        Problem.Kind.INDEX_FAILED.warning(
                                report.id(),
                                "Indexes on node %d have failed: %s."
                                        .formatted(
                                                report.id().value(),
                                                own.failures().stream()
                                                        .map(one ->
                                                                RedactableText.markAfter(": ", one))
                                                        .collect(Collectors.joining("; "))),
                                "No data is lost, and the node repairs them from its entities. If"
                                        + " this lasts, check its disk."));
            }
        }
        if (!unfit.isEmpty()) {
            all.add(
                    Problem.Kind.VALUES_UNFIT.warning(
                            "cluster",
                            "Stored values do not fit their columns, so filters read them as null, and aggregates fail: %s."
                                    .formatted(Evidence.withMarkedKeys(unfit.stream().limit(5))),
                            "Write or delete these entities, or declare columns that fit their"
                                    + " values."));
        }
        return all;
    }
}
