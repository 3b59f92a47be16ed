package dev.quorate.internal.node.health;

import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.node.call.BackfillProgress;
import dev.quorate.internal.node.call.ProgramRecord;
import dev.quorate.internal.types.RedactableText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/// Stored values that a program cannot read, and backfills. Pure.
final class ProgramProblems {
    private ProgramProblems() {}

    static List<Problem> of(Evidence evidence) {
        // several nodes have replicas of the same values
        Map<String, HandlerReport.Unreadable> unreadable = new TreeMap<>();
        for (HealthReport report : evidence.reports()) {
            for (HandlerReport.Unreadable one :
                    Objects.requireNonNullElse(report.handlers(), HandlerReport.NONE)
                            .unreadable()) {
                unreadable.merge(
                        one.type(),
                        one,
                        BinaryOperator.maxBy(
                                Comparator.comparingLong(HandlerReport.Unreadable::count)));
            }
        }
        List<Problem> all = new ArrayList<>();
        unreadable.values().forEach(one -> all.add(unreadable(one)));
        ProgramRecord.in(evidence.metadata())
                .backfills()
                .forEach((step, progress) -> {
                    if (progress.state() == BackfillProgress.State.RUNNING) {
                        all.add(
                                progress.failed() > 0
                                        ? failing(step, progress)
                                        : running(step, progress));
                    }
                });
        return all;
    }

    private static Problem unreadable(HandlerReport.Unreadable values) {
        return Problem.Kind.VALUES_UNREADABLE.critical(
                values.type(),
                "The program cannot read stored values of entity %s, at least %d, such as in %s."
                        .formatted(
                                values.type(),
                                values.count(),
                                Evidence.withMarkedKeys(Stream.of(values.example()))),
                "Nothing is lost, but the calls and queries that need them fail. Run a program that"
                    + " reads them, or repair them with backfillJson or `quorate entity --patch`.");
    }

    private static Problem running(ProgramRecord.Step step, BackfillProgress progress) {
        return Problem.Kind.BACKFILL_RUNNING.warning(
                step.type(),
                "The backfill %s of entity %s is at %d %%."
                        .formatted(step.name(), step.type(), progress.percent()),
                "Wait. A program that requires it can start after its end.");
    }

    private static Problem failing(ProgramRecord.Step step, BackfillProgress progress) {
        return Problem.Kind.BACKFILL_FAILING.warning(
                step.type(),
                "The backfill %s of entity %s is at %d %%, and fails on %d entities; the latest is %s."
                        .formatted(
                                step.name(),
                                step.type(),
                                progress.percent(),
                                progress.failed(),
                                RedactableText.mark(progress.failure())),
                "They are unchanged, and are retried. Correct the backfill, or write or delete"
                        + " them.");
    }
}
