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
import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a [TaskScheduler]: steps it under a lock, and performs its effects outside of it (rules M7
/// and M13). Thread-safe.
final class TaskRunner {
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);
    private static final Duration PROBE_DEADLINE = Duration.ofSeconds(2);

    private final OutboxPort port;
    private final TaskScheduler scheduler;
    private final Map<TaskAttempt, Worker> workers = new LinkedHashMap<>();
    private final Map<GroupId, Object> ownerships = new HashMap<>();
    private Pause pause = Pause.UNKNOWN;

    /// Counts the tickets that have outdated a confirmation.
    private long doubts;

    /// Whether this node's view would show the pause of a restore or recovery (rule M13). It is
    /// confirmed again whenever the ownership of a group's vShards has changed, as in a restore.
    private enum Pause {
        UNKNOWN,
        ASKED,
        KNOWN
    }

    /// The thread of an attempt, which only that attempt's interrupt may reach.
    private static final class Worker {
        private @Nullable Thread thread;
        private boolean isInterrupted;

        /// @return false if it is interrupted already
        synchronized boolean begin() {
            thread = Thread.currentThread();
            return !isInterrupted;
        }

        synchronized void end() {
            thread = null;
            var _ = Thread.interrupted();
        }

        /// Such a thread waits for the shutdown hooks, which stop the node in order.
        synchronized boolean exits() {
            return thread != null
                    && Stream.of(thread.getStackTrace())
                            .anyMatch(frame ->
                                    frame.getClassName().equals(Runtime.class.getName())
                                            && frame.getMethodName().equals("exit"));
        }

        synchronized void interrupt() {
            isInterrupted = true;
            Optional.ofNullable(thread).ifPresent(Thread::interrupt);
        }
    }

    /// Its methods are called under the lock.
    private final class Node implements Surroundings {
        @Override
        public MinDeadline minDeadline() {
            return port.node.minDeadline();
        }

        @Override
        public NodeId self() {
            return port.node.id();
        }

        @Override
        public long process() {
            return port.shared.process().get();
        }

        @Override
        public boolean leads(GroupId group) {
            return port.leads(group);
        }

        @Override
        public List<NodeId> replicasOf(GroupId id) {
            ClusterView.Group group = port.cluster.view().group(id);
            return group == null ? List.of() : group.replicas();
        }

        @Override
        public @Nullable TaskDefinition definitionOf(String name) {
            return port.handlers.tasks().find(name);
        }

        @Override
        public String obstacleOf(String name) {
            if (pause != Pause.KNOWN) {
                return "group 0 has not confirmed that tasks may run";
            } else if (!port.handlers.context().get().isAccepted()) {
                return "its node has not compared its class with the stored one yet";
            } else if (port.zero.closed() != null) {
                return "the cluster is closed";
            } else if (!port.zero.whyAwaitingArchive().isEmpty()) {
                return "its node has not read the archive since its start";
            }
            return TaskPause.causeIn(port.zero.view()).isEmpty() && !isPaused(name)
                    ? ""
                    : "tasks are paused";
        }

        @Override
        public boolean isClosed() {
            return port.zero.closed() != null;
        }

        @Override
        public boolean isPaused(String name) {
            return TaskPause.hasClass(port.zero.view(), name);
        }
    }

    TaskRunner(OutboxPort port) {
        this.port = port;
        scheduler = new TaskScheduler(new Node());
    }

    /// Takes a ticket; [#poll] must follow.
    void add(GroupId group, Ticket ticket) {
        synchronized (this) {
            if (!ticket.ownership().equals(ownerships.put(group, ticket.ownership()))) {
                pause = Pause.UNKNOWN;
                doubts++;
            }
        }
        step(new Due(group, ticket));
    }

    void poll() {
        confirmOnce();
        step(new Poll());
    }

    /// Makes the periodic step, and returns whether anything remains.
    boolean sweep() {
        confirmOnce();
        step(new Sweep());
        synchronized (this) {
            return !scheduler.isIdle();
        }
    }

    private void confirmOnce() {
        long covered;
        synchronized (this) {
            if (pause != Pause.UNKNOWN || scheduler.isIdle()) {
                return;
            }
            pause = Pause.ASKED;
            covered = doubts;
        }
        port.node
                .scheduler()
                .spawn(() -> {
                    boolean isConfirmed = port.zero.confirmed(CONFIRMATION) != null;
                    synchronized (this) {
                        if (covered == doubts) {
                            pause = isConfirmed ? Pause.KNOWN : Pause.UNKNOWN;
                        }
                    }
                    step(new Poll());
                });
    }

    private void step(Input input) {
        List<Runnable> actions;
        synchronized (this) {
            actions =
                    scheduler.step(input, port.node.scheduler().nanos()).stream()
                            .map(this::actionOf)
                            .toList();
        }
        actions.forEach(Runnable::run);
    }

    /// Called under the lock, so that the worker of an attempt exists before its interrupt.
    private Runnable actionOf(Effect effect) {
        return switch (effect) {
            case ProbeNodes _ ->
                    () -> port.node.scheduler().spawn(() -> step(new Probed(processes())));
            case LogAttempt(TaskAttempt attempt) ->
                    () ->
                            port.apply(
                                    attempt.ticket,
                                    OutboxChange.logging(attempt.progress()),
                                    isLogged -> step(new Logged(attempt, isLogged)));
            case Run(TaskAttempt attempt) -> {
                Worker worker = new Worker();
                workers.put(attempt, worker);
                yield () ->
                        port.node
                                .scheduler()
                                .spawn(() -> port.runAlone(() -> run(attempt, worker)));
            }
            case Interrupt(TaskAttempt attempt) ->
                    workers.getOrDefault(attempt, new Worker())::interrupt;
            case Store(TaskAttempt attempt, var outcome) -> () -> store(attempt, outcome.get());
            case Fail(TaskAttempt attempt, String cause, TaskProgress next) ->
                    () -> store(attempt, attempt.failure(cause, next));
            case Park(Ticket ticket, String cause) ->
                    () -> port.apply(ticket, OutboxChange.parking(cause), _ -> {});
        };
    }

    private Map<NodeId, Long> processes() {
        Map<NodeId, Long> all = new TreeMap<>(Map.of(port.node.id(), port.shared.process().get()));
        List<NodeId> others =
                port.cluster.view().nodes().stream()
                        .map(ClusterView.Node::id)
                        .filter(id -> !id.equals(port.node.id()))
                        .toList();
        try {
            all.putAll(
                    port.queries()
                            .within(PROBE_DEADLINE)
                            .callEach(others, EntityQueries.process(port.shared), 0L));
        } catch (RuntimeException _) {
            // a node that is overloaded, or stops, has no answers
        }
        return all;
    }

    private void run(TaskAttempt attempt, Worker worker) {
        Supplier<OutboxChange> outcome =
                worker.begin()
                        ? attempt.run(port.handlers)
                        : () -> attempt.failure("it was interrupted before it began");
        worker.end();
        synchronized (this) {
            workers.remove(attempt);
        }
        step(new Returned(attempt, outcome));
    }

    private void store(TaskAttempt attempt, OutboxChange change) {
        port.apply(attempt.ticket, change, _ -> step(new Stored(attempt, change.isConditional())));
    }

    synchronized List<String> hung() {
        return scheduler.hung();
    }

    synchronized void forEachWaiting(BiConsumer<Ticket, String> visitor) {
        scheduler.forEachWaiting(visitor);
    }

    /// Starts no more tasks, and parks one that has caused the stop.
    void drain() {
        step(new Drain());
        Map<TaskAttempt, Worker> running;
        synchronized (this) {
            running = new LinkedHashMap<>(workers);
        }
        running.forEach((attempt, worker) -> {
            if (worker.exits()) {
                step(new Exits(attempt));
            }
        });
    }

    /// Interrupts the running ones.
    void stop() {
        step(new Stop());
    }

    synchronized boolean hasDrained() {
        return scheduler.hasDrained();
    }
}
