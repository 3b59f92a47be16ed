package dev.quorate.internal.entities;

import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides what becomes of the tasks that an earlier leader may have begun, one of which may have
/// ended its process (rule M18). A [TaskScheduler] owns it.
///
/// They wait for a probe of all nodes. It shows whether the process of a logged attempt has ended,
/// and whether their group would keep its majority if this node ended too. If it would not, they
/// wait some seconds for the missing node.
final class InheritedTasks {
    /// Long enough for the restart of a node, and below the delay that `health` reports.
    private static final long MAJORITY_WAIT_NANOS = 20_000_000_000L;

    private final TaskStep.Surroundings node;

    /// For the next probe, and for that which runs.
    private List<WaitingTask> unprobed = new ArrayList<>();

    private @Nullable List<WaitingTask> probing;

    /// Tasks whose last logged attempt has ended with its process.
    private final List<WaitingTask> suspects = new ArrayList<>();

    private final Map<GroupId, Takeover> takeovers = new HashMap<>();

    /// For the groups that have lacked a node at the last probes, the time of the first.
    private final Map<GroupId, Long> degradedSinceNanos = new HashMap<>();

    /// @param micros see [Ticket#inheritedMicros]
    /// @param isCleared whether its inherited tasks need no probe any more
    private record Takeover(long micros, long waitsUntilNanos, boolean isCleared) {}

    /// What a probe has decided, beside the suspects.
    ///
    /// @param free may run beside others
    /// @param poisonous have ended a process while they ran in isolation
    record Verdict(List<WaitingTask> free, List<WaitingTask> poisonous) {}

    InheritedTasks(TaskStep.Surroundings node) {
        this.node = node;
    }

    /// Whether the next attempt of a task must be logged before it runs.
    boolean needsLog(WaitingTask task, TaskProgress progress) {
        return switch (progress.phase()) {
            case IDLE -> task.ticket().inheritedMicros() != 0;
            case BEGUN, ISOLATED, HUNG, HUNG_IN_ISOLATION, PARKED -> true;
            case REFUSED, REFUSED_NESTED -> false;
        };
    }

    /// Keeps such a task if it needs a probe first.
    boolean keeps(WaitingTask task, TaskProgress progress) {
        Takeover known = takeovers.get(task.group());
        boolean isFree =
                progress.phase() == TaskProgress.Phase.IDLE
                        ? known != null
                                && known.isCleared()
                                && known.micros() == task.ticket().inheritedMicros()
                        : task.probedVersion() == progress.version();
        if (!isFree) {
            unprobed.add(task);
        }
        return !isFree;
    }

    /// Begins a probe if tasks wait for one, and none runs.
    boolean beginProbe() {
        if (probing != null || unprobed.isEmpty()) {
            return false;
        }
        probing = unprobed;
        unprobed = new ArrayList<>();
        return true;
    }

    /// Ends the probe. The tasks of a group that must wait are kept for the next one.
    Verdict probed(Map<NodeId, Long> processes, long nowNanos) {
        Verdict verdict = new Verdict(new ArrayList<>(), new ArrayList<>());
        Map<GroupId, Boolean> spares = new HashMap<>();
        for (WaitingTask task : Objects.requireNonNull(probing)) {
            if (task.ticket().isObsolete()) {
                continue;
            }
            TaskProgress progress = task.entry().progress();
            boolean hasCrashed =
                    progress.isRunning()
                            && !Objects.equals(
                                    processes.get(new NodeId(progress.node())), progress.process());
            if (hasCrashed && progress.isIsolated()) {
                verdict.poisonous().add(task);
            } else if (progress.isRunning()
                    && !hasCrashed
                    && progress.node() != node.self().value()
                    && nowNanos - task.sinceNanos() < MAJORITY_WAIT_NANOS) {
                unprobed.add(
                        task); // it still runs under the former leader, and could end both nodes
            } else if (!mayRun(
                    task,
                    spares.computeIfAbsent(task.group(), group -> hasSpare(group, processes)),
                    nowNanos)) {
                unprobed.add(task);
            } else if (hasCrashed
                    || progress.isIsolated()
                    || progress.phase() == TaskProgress.Phase.PARKED) {
                suspects.add(task.probedAt(progress.version()));
            } else {
                verdict.free().add(task.probedAt(progress.version()));
            }
        }
        degradedSinceNanos.keySet().removeIf(group -> spares.getOrDefault(group, true));
        probing = null;
        return verdict;
    }

    /// Whether a group keeps its majority without this node, or cannot do better by waiting.
    private boolean hasSpare(GroupId group, Map<NodeId, Long> processes) {
        List<NodeId> replicas = node.replicasOf(group);
        long others =
                replicas.stream()
                        .filter(one -> !one.equals(node.self()) && processes.containsKey(one))
                        .count();
        return others > replicas.size() / 2 || others >= replicas.size() - 1;
    }

    private boolean mayRun(WaitingTask task, boolean hasSpare, long nowNanos) {
        long micros = task.ticket().inheritedMicros();
        if (micros == 0 && (hasSpare || !task.entry().progress().isRunning())) {
            return true; // it has moved here, was retried, or has become due in this term
        }
        if (micros == 0) {
            return nowNanos - degradedSinceNanos.computeIfAbsent(task.group(), _ -> nowNanos)
                    >= MAJORITY_WAIT_NANOS;
        }
        Takeover known = takeovers.get(task.group());
        long untilNanos =
                known != null && known.micros() == micros
                        ? known.waitsUntilNanos()
                        : nowNanos + MAJORITY_WAIT_NANOS;
        boolean isCleared = hasSpare || nowNanos - untilNanos >= 0;
        takeovers.put(
                task.group(), new Takeover(micros, isCleared ? nowNanos : untilNanos, isCleared));
        return isCleared;
    }

    /// The tasks that must run in isolation; the caller removes those that it takes.
    List<WaitingTask> suspects() {
        return suspects;
    }

    /// All tasks that it keeps.
    Stream<WaitingTask> all() {
        Stream<WaitingTask> inProbe = probing == null ? Stream.empty() : probing.stream();
        return Stream.concat(Stream.concat(unprobed.stream(), inProbe), suspects.stream());
    }
}
