package dev.quorate.internal.node.health;

import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.types.NodeId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/// The lasting problems of messages and tasks. Pure.
final class OutboxProblems {
    private static final long DELAY_MICROS_MAX = 30_000_000;
    private static final int KEY_LENGTH_MAX = 100;

    private OutboxProblems() {}

    static List<Problem> of(Evidence evidence) {
        List<Problem> all = new ArrayList<>();
        if (ClosedState.in(evidence.metadata()) != null) {
            // nothing runs here, and the remedies belong to the cluster that is open
            return all;
        }
        String pause = TaskPause.causeIn(evidence.metadata());
        Map<String, OutboxReport.Failing> failing = new TreeMap<>();
        Map<String, OutboxReport.Full> full = new TreeMap<>();
        boolean hasTasks = false;
        for (HealthReport report : evidence.reports()) {
            OutboxReport own =
                    Objects.requireNonNullElse(report.handlers(), HandlerReport.NONE).outbox();
            own.failing()
                    .forEach(one -> failing.merge(one.oldest().type(), one, OutboxProblems::merge));
            own.full()
                    .forEach(one ->
                            full.merge(
                                    one.type(),
                                    one,
                                    BinaryOperator.maxBy(
                                            Comparator.comparingLong(OutboxReport.Full::count))));
            hasTasks |= own.backlog().stream().anyMatch(OutboxReport.Backlog::hasTasks);
            if (own.delayMicros() > DELAY_MICROS_MAX && pause.isEmpty()) {
                all.add(delayed(report.id(), own, Layout.isCompact(evidence.metadata())));
            }
        }
        failing.values().forEach(one -> all.add(failing(one)));
        full.values().forEach(one -> all.add(full(one)));
        for (String name : TaskPause.classesIn(evidence.metadata())) {
            all.add(
                    Problem.Kind.TASKS_PAUSED.warning(
                            name,
                            "An operator has paused the tasks of class %s.".formatted(name),
                            "Let them run with `quorate outbox --resume %s`."
                                    .formatted(PrintableText.shellWord(name))));
        }
        if (hasTasks && !pause.isEmpty()) {
            all.add(
                    Problem.Kind.TASKS_PAUSED.warning(
                            "cluster",
                            "Tasks wait for an operator after %s.".formatted(pause),
                            "They may have run before. Unless this is a drill, let them run with"
                                    + " `quorate outbox --resume`."));
        }
        return all;
    }

    /// Several nodes have replicas of the same items.
    private static OutboxReport.Failing merge(
            OutboxReport.Failing one, OutboxReport.Failing other) {
        return new OutboxReport.Failing(
                Math.max(one.count(), other.count()),
                one.oldest().createdMicros() <= other.oldest().createdMicros()
                        ? one.oldest()
                        : other.oldest());
    }

    private static Problem failing(OutboxReport.Failing items) {
        OutboxItem oldest = items.oldest();
        return Problem.Kind.OUTBOX_FAILING.warning(
                oldest.type(),
                "Messages or tasks of entity %s fail, at least %d; the oldest is %s from key %s, since %s: %s."
                        .formatted(
                                oldest.type(),
                                items.count(),
                                oldest.what(),
                                printable(oldest.key()),
                                LogTime.instant(oldest.createdMicros())
                                        .truncatedTo(ChronoUnit.SECONDS),
                                RedactableText.mark(PrintableText.line(oldest.error()))),
                (oldest.retryMicros() == Long.MAX_VALUE
                                ? "It waits for an operator."
                                : "Its next attempt is at "
                                        + LogTime.instant(oldest.retryMicros())
                                                .truncatedTo(ChronoUnit.SECONDS)
                                        + ".")
                        + " `%s` lists them. `%s` tries one now, and `%s` removes it. The options --retry-all and --drop-all change many."
                                .formatted(
                                        PrintableText.command("outbox", "--failing", oldest.type()),
                                        PrintableText.command(
                                                "outbox", "--retry ID", oldest.type(), "KEY"),
                                        PrintableText.command(
                                                "outbox", "--drop ID", oldest.type(), "KEY")));
    }

    private static String printable(String key) {
        return RedactableText.mark(
                PrintableText.line(key.substring(0, Math.min(KEY_LENGTH_MAX, key.length()))));
    }

    private static Problem full(OutboxReport.Full outboxes) {
        return Problem.Kind.OUTBOX_FAILING.warning(
                outboxes.type() + " (full)",
                "Outboxes of entity %s are full or almost full, at least %d, among them that of key %s. A full one rejects each write that sends a message or starts a task."
                        .formatted(outboxes.type(), outboxes.count(), printable(outboxes.key())),
                "`%s` lists the items. Correct what fails or is paused; `%s` removes the items that are kept aside."
                        .formatted(
                                PrintableText.command("outbox", "", outboxes.type(), "KEY"),
                                PrintableText.command(
                                        "outbox", "--aside --drop-all", outboxes.type())));
    }

    private static Problem delayed(NodeId node, OutboxReport report, boolean isCompact) {
        return Problem.Kind.OUTBOX_DELAYED.warning(
                node,
                "Node %d is more than %d seconds behind with %s."
                        .formatted(
                                node.value(),
                                DELAY_MICROS_MAX / 1_000_000,
                                RedactableText.markAfter(", key ", report.delayed())),
                "`quorate outbox` shows the backlog. Register the same tasks on every node,"
                        + " correct those that hang, and raise the concurrency of slow ones."
                        + (isCompact
                                ? " This node runs all tasks, because the cluster is compact: after"
                                        + " `quorate rebalance spread`, each node runs its part."
                                : ""));
    }
}
