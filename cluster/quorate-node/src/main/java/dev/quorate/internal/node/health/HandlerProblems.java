package dev.quorate.internal.node.health;

import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The lasting problems of entities' handlers. Pure.
final class HandlerProblems {
    private HandlerProblems() {}

    static List<Problem> of(Evidence evidence) {
        List<Problem> all = new ArrayList<>();
        Map<String, HandlerReport.FailedTimers> timers = new TreeMap<>();
        Map<String, Long> lateSeconds = new TreeMap<>();
        boolean hasUnfit = false;
        for (HealthReport report : evidence.reports()) {
            HandlerReport own = Objects.requireNonNullElse(report.handlers(), HandlerReport.NONE);
            own.timers().forEach(one -> timers.merge(one.type(), one, HandlerProblems::merge));
            own.late().forEach(one -> lateSeconds.merge(one.type(), one.seconds(), Math::max));
            if (!own.whyUnfit().isEmpty()) {
                hasUnfit = true;
                all.add(unfit(report.id(), own.whyUnfit()));
            }
            if (!own.hung().isEmpty()) {
                all.add(hung(report.id(), own.hung()));
            }
        }
        timers.values().forEach(one -> all.add(failing(one)));
        lateSeconds.forEach((type, seconds) -> all.add(late(type, seconds)));
        all.addAll(OutboxProblems.of(evidence));
        all.addAll(TableProblems.of(evidence));
        all.addAll(ProgramProblems.of(evidence));
        List<NodeId> replaying =
                evidence.reports().stream()
                        .filter(report ->
                                report.replicas().stream()
                                        .anyMatch(one -> one.progress().replaysHandlers()))
                        .map(HealthReport::id)
                        .sorted()
                        .toList();
        if (!replaying.isEmpty() && !hasUnfit) {
            all.add(replayed(replaying));
        }
        return all;
    }

    /// Several nodes have replicas of the same timers.
    private static HandlerReport.FailedTimers merge(
            HandlerReport.FailedTimers one, HandlerReport.FailedTimers other) {
        return new HandlerReport.FailedTimers(
                one.type(),
                Math.max(one.count(), other.count()),
                one.latest().isEmpty() ? other.latest() : one.latest());
    }

    private static Problem failing(HandlerReport.FailedTimers timers) {
        return Problem.Kind.TIMERS_FAILING.warning(
                timers.type(),
                "Timers of entity %s fail, at least %d%s."
                        .formatted(
                                timers.type(),
                                timers.count(),
                                timers.latest().isEmpty()
                                        ? ""
                                        : "; the latest for "
                                                + RedactableText.mark(timers.latest())),
                "They are retried at least every five minutes. `%s` lists them. Correct the program, or remove an entity with `%s`."
                        .formatted(
                                PrintableText.command("entity", "--failed-timers", timers.type()),
                                PrintableText.command("entity", "--delete", timers.type(), "KEY")));
    }

    private static Problem late(String type, long seconds) {
        return Problem.Kind.TIMERS_LATE.warning(
                type,
                "Timers or delayed items of entity %s run %d s late.".formatted(type, seconds),
                "More have become due than their leader can run at once; none is lost. Spread"
                        + " their times, or move slow work from the timer's handler to a task.");
    }

    private static Problem hung(NodeId node, List<String> calls) {
        return Problem.Kind.HANDLER_HUNG.warning(
                node,
                "Handlers on node %d have not returned: %s."
                        .formatted(node.value(), Evidence.withMarkedKeys(calls.stream())),
                "Their calls have failed, and the node refuses the same message to these keys."
                        + " Correct the handler, and restart the node to end its threads.");
    }

    private static Problem unfit(NodeId node, String why) {
        return Problem.Kind.HANDLERS_REPLAYED.critical(
                node,
                "On node %d, %s.".formatted(node.value(), why),
                "Stop this rollout: it would stop whole groups. Restart the node with this release"
                    + " and your earlier handlers, and change them once this problem has ended.");
    }

    private static Problem replayed(List<NodeId> nodes) {
        return Problem.Kind.HANDLERS_REPLAYED.warning(
                "cluster",
                "The handlers of entities must not change yet: logs on %s have messages that a replica may run again."
                        .formatted(Evidence.names(nodes)),
                "Keep all nodes running with their present handlers; this ends within a"
                        + " minute.");
    }
}
