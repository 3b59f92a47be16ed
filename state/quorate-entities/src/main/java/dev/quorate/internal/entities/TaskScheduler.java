package dev.quorate.internal.entities;

import dev.quorate.internal.entities.TaskStep.Drain;
import dev.quorate.internal.entities.TaskStep.Due;
import dev.quorate.internal.entities.TaskStep.Effect;
import dev.quorate.internal.entities.TaskStep.Exits;
import dev.quorate.internal.entities.TaskStep.Fail;
import dev.quorate.internal.entities.TaskStep.Input;
import dev.quorate.internal.entities.TaskStep.Interrupt;
import dev.quorate.internal.entities.TaskStep.LogAttempt;
import dev.quorate.internal.entities.TaskStep.Logged;
import dev.quorate.internal.entities.TaskStep.Park;
import dev.quorate.internal.entities.TaskStep.Poll;
import dev.quorate.internal.entities.TaskStep.ProbeNodes;
import dev.quorate.internal.entities.TaskStep.Probed;
import dev.quorate.internal.entities.TaskStep.Returned;
import dev.quorate.internal.entities.TaskStep.Run;
import dev.quorate.internal.entities.TaskStep.Stop;
import dev.quorate.internal.entities.TaskStep.Store;
import dev.quorate.internal.entities.TaskStep.Stored;
import dev.quorate.internal.entities.TaskStep.Surroundings;
import dev.quorate.internal.entities.TaskStep.Sweep;
import dev.quorate.internal.entities.WaitingTask.Flow;
import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.internal.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides when the tasks of the groups that this node leads run (ADR 102, ADR 102). It is a step
/// machine: [TaskRunner] gives it the inputs and the time, and performs its effects. Not
/// thread-safe.
///
/// The steps of an attempt:
///
/// 1. A leader takes a ticket for a task that is due. It waits for its turn among those of its
///    class ([FairTasks]).
/// 2. If an earlier leader may have begun the task, it waits for a probe of the nodes
///    ([InheritedTasks]), and its attempt is `LOGGING` until the log has it. Other attempts skip
///    this step.
/// 3. The attempt is `RUNNING` on a thread of its own, without locks.
/// 4. When the handler returns, the attempt is `STORING`: one write ends the task and applies its
///    result, or records the failure ([TaskAttempt]).
/// 5. At its timeout it is `INTERRUPTED` instead: it has failed, and its outcome is ignored. If it
///    has not returned by the next sweep, it is logged as `HUNG`.
/// 6. If a logged attempt has ended with its process, the next one runs in isolation. If that ends
///    its process too, the task is parked. One that calls `System.exit` is parked at once.
final class TaskScheduler {
    /// An isolated attempt begins when no other is younger than this, and then no other begins for
    /// so long. Without a limit, long tasks would stop all others.
    private static final long ISOLATION_NANOS = 5_000_000_000L;

    /// So many attempts of one task may ignore their interrupts, and keep their threads.
    private static final int HUNG_OF_TASK_MAX = 2;

    private static final int LISTED_MAX = 8;

    private static final String POISONOUS =
            "its node has ended during repeated attempts, at last while this task ran in isolation,"
                    + " so the task may crash the process: correct its handler before you retry it";

    private static final String EXITS =
            " has called System.exit: correct its handler before you retry it";

    private final Surroundings node;
    private final InheritedTasks inherited;
    private final Map<String, FairTasks> classes = new TreeMap<>();
    private final Map<TaskAttempt, Status> attempts = new LinkedHashMap<>();

    /// Tasks that wait for the next [Sweep], because this node does not lead their group, or their
    /// row has changed.
    private final List<WaitingTask> suspended = new ArrayList<>();

    /// How many interrupted attempts have not returned, by the rows of their tasks.
    private final Map<EntityName, Integer> hung = new HashMap<>();

    /// The writes of outcomes that are not applied yet.
    private int unstored;

    private @Nullable TaskAttempt isolated;
    private boolean isDraining;

    /// Since when other tasks wait for an isolated attempt, if they do.
    private OptionalLong blockedSinceNanos = OptionalLong.empty();

    /// They then get as much time before they wait for the next one.
    private OptionalLong openUntilNanos = OptionalLong.empty();

    // of the present step
    private long nowNanos;
    private List<Effect> effects = new ArrayList<>();

    private enum State {
        LOGGING,
        RUNNING,
        STORING,
        INTERRUPTED,
        HUNG,
        /// It was interrupted because the cluster is closed, which is no failure of the task.
        CLOSED,
        /// It was interrupted because the node stops.
        STOPPED
    }

    private record Status(WaitingTask task, State state, long sinceNanos) {
        boolean takesConcurrency() {
            return state == State.LOGGING || state == State.RUNNING;
        }
    }

    TaskScheduler(Surroundings node) {
        this.node = node;
        inherited = new InheritedTasks(node);
    }

    /// Takes an input, and returns the effects in their order.
    List<Effect> step(Input input, long nanos) {
        nowNanos = nanos;
        switch (input) {
            case Due(GroupId group, Ticket ticket) -> {
                WaitingTask task = WaitingTask.of(group, ticket, nanos);
                classOf(task).add(task);
            }
            case Poll _ -> plan();
            case Sweep _ -> sweep();
            case Probed(var processes) -> probed(inherited.probed(processes, nanos));
            case Logged(TaskAttempt attempt, boolean isLogged) -> logged(attempt, isLogged);
            case Returned(TaskAttempt attempt, var outcome) -> returned(attempt, outcome);
            case Stored(TaskAttempt attempt, boolean hasFailed) -> stored(attempt, hasFailed);
            case Exits(TaskAttempt attempt) -> exits(attempt);
            case Drain _ -> isDraining = true;
            case Stop _ -> stop();
        }
        List<Effect> all = effects;
        effects = new ArrayList<>();
        return all;
    }

    private FairTasks classOf(WaitingTask task) {
        return classes.computeIfAbsent(task.className(), _ -> new FairTasks());
    }

    private Status statusOf(TaskAttempt attempt) {
        return Objects.requireNonNull(attempts.get(attempt));
    }

    /// The handler of a class, if a task of it may begin now; otherwise null.
    private @Nullable TaskDefinition startable(String name) {
        return obstacleOf(name).isEmpty() ? node.definitionOf(name) : null;
    }

    /// Why no task of a class begins now; empty if one may.
    private String obstacleOf(String name) {
        String ofNode = isDraining ? "the node stops" : node.obstacleOf(name);
        TaskDefinition definition = node.definitionOf(name);
        if (!ofNode.isEmpty() || definition == null) {
            return ofNode.isEmpty() ? "this node has registered no handler for it" : ofNode;
        }
        FairTasks tasks = classes.get(name);
        return tasks == null ? "" : tasks.obstacle(definition.concurrency());
    }

    /// Begins the tasks for which there is room, unless they must wait for an isolated one.
    private void plan() {
        if (isolated != null) {
            if (nowNanos - statusOf(isolated).sinceNanos() >= ISOLATION_NANOS) {
                unblock();
                beginOthers();
            }
        } else if (openUntilNanos.isPresent() && nowNanos - openUntilNanos.getAsLong() < 0) {
            beginOthers();
            var _ = beginSuspect();
        } else if (beginSuspect()) {
            blockedSinceNanos = OptionalLong.of(blockedSinceNanos.orElse(nowNanos));
        } else {
            blockedSinceNanos = OptionalLong.empty();
            beginOthers();
        }
    }

    private void unblock() {
        blockedSinceNanos.ifPresent(
                sinceNanos -> openUntilNanos = OptionalLong.of(2 * nowNanos - sinceNanos));
        blockedSinceNanos = OptionalLong.empty();
    }

    private void beginOthers() {
        classes.forEach((name, tasks) -> {
            for (TaskDefinition definition = startable(name);
                    definition != null;
                    definition = startable(name)) {
                WaitingTask next = tasks.poll(definition.concurrency());
                if (next == null) {
                    break;
                }
                begin(next, definition, TaskProgress.Phase.BEGUN);
            }
        });
    }

    /// Begins the next suspect if the other attempts have ended, or are old.
    ///
    /// @return whether one has begun, or waits only for that
    private boolean beginSuspect() {
        for (var all = inherited.suspects().iterator(); all.hasNext(); ) {
            WaitingTask suspect = all.next();
            TaskDefinition definition = startable(suspect.className());
            if (definition == null) {
                continue;
            }
            if (attempts.values().stream()
                    .anyMatch(one ->
                            one.takesConcurrency()
                                    && nowNanos - one.sinceNanos() < ISOLATION_NANOS)) {
                return true;
            }
            all.remove();
            isolated = begin(suspect, definition, TaskProgress.Phase.ISOLATED);
            if (isolated != null) {
                blockedSinceNanos = OptionalLong.of(blockedSinceNanos.orElse(nowNanos));
                return true;
            }
        }
        return false;
    }

    /// @param phase of the attempt, if it is logged
    /// @return null if no attempt begins
    private @Nullable TaskAttempt begin(
            WaitingTask task, TaskDefinition definition, TaskProgress.Phase phase) {
        if (task.ticket().isObsolete()) {
            return null;
        }
        if (!node.leads(task.group())) {
            suspended.add(task.probedAt(WaitingTask.UNPROBED));
            return null;
        }
        OutboxEntry entry = task.entry();
        if (hung.getOrDefault(task.ticket().name(), 0) >= HUNG_OF_TASK_MAX
                && !entry.progress().isRefused()) {
            fail(
                    new TaskAttempt(task.ticket(), definition, entry),
                    "its earlier attempts ignore their interrupts, and have not returned",
                    TaskProgress.NONE);
            return null;
        }
        boolean isLogged = inherited.needsLog(task, entry.progress());
        if (isLogged && inherited.keeps(task, entry.progress())) {
            return null;
        }
        TaskAttempt attempt =
                new TaskAttempt(
                        task.ticket(),
                        definition,
                        isLogged
                                ? entry.with(
                                        entry.progress()
                                                .begun(phase, node.self().value(), node.process()))
                                : entry);
        classOf(task).started(task.flow());
        attempts.put(attempt, new Status(task, isLogged ? State.LOGGING : State.RUNNING, nowNanos));
        effects.add(isLogged ? new LogAttempt(attempt) : new Run(attempt));
        return attempt;
    }

    private void probed(InheritedTasks.Verdict verdict) {
        verdict.poisonous().forEach(task -> effects.add(new Park(task.ticket(), POISONOUS)));
        verdict.free().reversed().forEach(task -> classOf(task).putBack(task));
        plan();
    }

    private void logged(TaskAttempt attempt, boolean isLogged) {
        WaitingTask task = statusOf(attempt).task();
        if (isLogged && !isDraining) {
            attempts.put(attempt, new Status(task, State.RUNNING, nowNanos));
            effects.add(new Run(attempt));
            return;
        }
        classOf(task).ended(task.flow());
        leave(attempt, State.STORING);
        if (isLogged) {
            store(attempt, OutboxChange.releasing(attempt.progress()));
        } else {
            attempts.remove(attempt);
            suspended.add(task.probedAt(WaitingTask.UNPROBED));
            plan();
        }
    }

    /// An attempt stops taking concurrency.
    private void leave(TaskAttempt attempt, State next) {
        attempts.put(attempt, new Status(statusOf(attempt).task(), next, nowNanos));
        if (attempt.equals(isolated)) {
            isolated = null;
            unblock();
        }
    }

    private void returned(TaskAttempt attempt, Supplier<OutboxChange> outcome) {
        Status status = statusOf(attempt);
        WaitingTask task = status.task();
        if (status.state() == State.RUNNING) {
            classOf(task).ended(task.flow());
            leave(attempt, State.STORING);
            unstored++;
            effects.add(new Store(attempt, outcome));
        } else {
            // after an interrupt, handlers often return or refuse without having done their work
            attempts.remove(attempt);
            classOf(task).hungEnded(task.flow());
            hung.merge(task.ticket().name(), -1, Integer::sum);
            hung.remove(task.ticket().name(), 0);
            if (status.state() == State.INTERRUPTED) {
                fail(attempt, timeoutOf(attempt), TaskProgress.NONE);
            } else if (status.state() == State.HUNG) {
                releaseHung(attempt);
            } else if (status.state() == State.CLOSED) {
                release(attempt);
                suspended.add(task.probedAt(WaitingTask.UNPROBED)); // the cluster may reopen
            }
        }
        plan();
    }

    private static String timeoutOf(TaskAttempt attempt) {
        return "%s has not returned within %d ms"
                .formatted(attempt.what(), attempt.definition.timeout().toMillis());
    }

    private TaskProgress asHung(TaskAttempt attempt) {
        return attempt.progress().hung(node.self().value(), node.process());
    }

    private void release(TaskAttempt attempt) {
        if (attempt.progress().isRunning()) {
            store(attempt, OutboxChange.releasing(attempt.progress()));
        }
    }

    private void releaseHung(TaskAttempt attempt) {
        store(attempt, OutboxChange.releasing(asHung(attempt)));
    }

    private void store(TaskAttempt attempt, OutboxChange change) {
        unstored++;
        effects.add(new Store(attempt, () -> change));
    }

    private void fail(TaskAttempt attempt, String cause, TaskProgress next) {
        unstored++;
        effects.add(new Fail(attempt, cause, next));
    }

    private void stored(TaskAttempt attempt, boolean hasFailed) {
        unstored--;
        Status status = attempts.get(attempt);
        if (status != null && status.state() == State.STORING) {
            attempts.remove(attempt);
            classOf(status.task()).stored(status.task().flow(), hasFailed, nowNanos);
        }
    }

    private List<TaskAttempt> attemptsIn(State state) {
        return attempts.entrySet().stream()
                .filter(one -> one.getValue().state() == state)
                .map(Map.Entry::getKey)
                .toList();
    }

    private void interrupt(TaskAttempt attempt, State next) {
        WaitingTask task = statusOf(attempt).task();
        if (next == State.CLOSED) {
            classOf(task).interrupted(task.flow());
        } else {
            classOf(task).timedOut(task.flow(), attempt.definition.timeout(), nowNanos);
        }
        hung.merge(task.ticket().name(), 1, Integer::sum);
        leave(attempt, next);
        effects.add(new Interrupt(attempt));
    }

    private void sweep() {
        for (TaskAttempt one : attemptsIn(State.INTERRUPTED)) {
            leave(one, State.HUNG);
            fail(one, timeoutOf(one), asHung(one));
        }
        for (TaskAttempt one : attemptsIn(State.RUNNING)) {
            if (node.isClosed()) { // S11
                interrupt(one, State.CLOSED);
            } else if (nowNanos - statusOf(one).sinceNanos()
                    >= node.minDeadline().lengthen(one.definition.timeout().toNanos())) {
                interrupt(one, State.INTERRUPTED);
            }
        }
        suspended.removeIf(task -> {
            boolean isLed = node.leads(task.group());
            if (isLed) {
                classOf(task).add(task);
            }
            return isLed || task.ticket().isObsolete();
        });
        inherited.suspects().removeIf(task -> task.ticket().isObsolete());
        classes.values().forEach(tasks -> tasks.sweep(nowNanos));
        classes.values().removeIf(FairTasks::isIdle);
        plan();
        if (!isDraining && inherited.beginProbe()) {
            effects.add(new ProbeNodes());
        }
    }

    private void exits(TaskAttempt attempt) {
        switch (attempts.containsKey(attempt) ? statusOf(attempt).state() : State.STORING) {
            case RUNNING -> interrupt(attempt, State.STOPPED);
            case INTERRUPTED, HUNG, CLOSED -> leave(attempt, State.STOPPED);
            case LOGGING, STORING, STOPPED -> {
                return;
            }
        }
        store(attempt, OutboxChange.ending(Action.PARK, Bytes.utf8(attempt.what() + EXITS)));
    }

    /// Ends the logged attempts without an outcome, so that an orderly stop is not taken for a
    /// crash.
    private void stop() {
        isDraining = true;
        for (TaskAttempt one : List.copyOf(attempts.keySet())) {
            State state = statusOf(one).state();
            switch (state) {
                case HUNG -> {
                    leave(one, State.STOPPED);
                    releaseHung(one);
                }
                case INTERRUPTED -> {
                    leave(one, State.STOPPED);
                    fail(one, timeoutOf(one), TaskProgress.NONE);
                }
                case RUNNING -> {
                    interrupt(one, State.STOPPED);
                    release(one);
                }
                case LOGGING, STORING, CLOSED, STOPPED -> {}
            }
        }
    }

    /// Whether no attempt runs, and all outcomes are stored.
    boolean hasDrained() {
        return unstored == 0 && attempts.values().stream().noneMatch(Status::takesConcurrency);
    }

    /// Whether it needs no further [Sweep] until the next ticket.
    boolean isIdle() {
        return classes.isEmpty()
                && attempts.isEmpty()
                && suspended.isEmpty()
                && inherited.all().findAny().isEmpty();
    }

    /// Some of the attempts that have not returned after their timeout.
    List<String> hung() {
        return attemptsIn(State.HUNG).stream()
                .map(TaskAttempt::toString)
                .distinct()
                .limit(LISTED_MAX)
                .toList();
    }

    /// Passes the first waiting ticket of each flow and each inherited one, and why it waits. Those
    /// of a paused class are not late.
    void forEachWaiting(BiConsumer<Ticket, String> visitor) {
        Predicate<WaitingTask> isLate =
                task ->
                        node.leads(task.group())
                                && !task.ticket().isObsolete()
                                && !node.isPaused(task.className());
        classes.forEach((name, tasks) -> {
            String ofClass = obstacleOf(name);
            TaskDefinition definition = startable(name);
            Function<Flow, String> why =
                    definition != null
                            ? tasks.obstaclesOfFlows(definition.concurrency())
                            : _ -> ofClass;
            tasks.firstOfEach()
                    .filter(isLate)
                    .forEach(first -> visitor.accept(first.ticket(), why.apply(first.flow())));
        });
        inherited
                .all()
                .filter(isLate)
                .forEach(task ->
                        visitor.accept(
                                task.ticket(),
                                "it may have ended a node, so it waits for a missing node or for"
                                        + " its isolated run"));
    }
}
