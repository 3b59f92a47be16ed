package dev.quorate.entities.machine;

import dev.quorate.api.UnknownCommand;
import dev.quorate.boundary.UserCode;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.Task;
import dev.quorate.entity.Tasks;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.kv.keyspace.OutboxIndex.Ticket;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.metadata.TaskPause;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Runs the tasks of the groups that this node leads, and sends their results (rules M7 and M13).
/// Each class of tasks has its own limit, and takes the groups in turn. Thread-safe.
final class TaskRunner {
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    private final OutboxPort port;
    private final Map<String, TaskClass> classes = new TreeMap<>();
    private final Set<Attempt> attempts = new LinkedHashSet<>();
    private Pause pause = Pause.UNKNOWN;
    private int unstoredResults;
    private boolean isDraining;

    /// Whether this node's view would show a pause. A restore needs a cluster without data, and a
    /// recovery restarts all nodes, so one confirmation after the first ticket suffices.
    private enum Pause {
        UNKNOWN,
        ASKED,
        KNOWN
    }

    private static final class TaskClass {
        final SequencedMap<GroupId, ArrayDeque<Ticket>> waiting = new LinkedHashMap<>();
        int running;
    }

    private final class Attempt implements Task {
        final Ticket ticket;
        final OutboxEntry entry;
        final Tasks.Definition definition;
        final long deadlineNanos;
        private @Nullable Thread thread;
        private boolean isInterrupted;

        Attempt(Ticket ticket, Tasks.Definition definition) {
            this.ticket = ticket;
            this.definition = definition;
            entry = Objects.requireNonNull(OutboxEntry.in(ticket.head()));
            deadlineNanos = port.node.scheduler().nanos() + definition.timeout().toNanos();
        }

        @Override
        public String id() {
            return entry.key();
        }

        @Override
        public String type() {
            return ticket.name().owner().type();
        }

        @Override
        public String key() {
            return ticket.name().owner().name().toUtf8();
        }

        @Override
        public int attempt() {
            return entry.failure() == null ? 1 : entry.failure().attempts() + 1;
        }

        synchronized void runOn(@Nullable Thread next) {
            thread = next;
            var _ = Thread.interrupted();
        }

        /// @return false if it was interrupted before
        synchronized boolean interrupt() {
            boolean isFirst = !isInterrupted;
            isInterrupted = true;
            if (isFirst && thread != null) {
                thread.interrupt();
            }
            return isFirst;
        }

        synchronized boolean isInterrupted() {
            return isInterrupted;
        }
    }

    TaskRunner(OutboxPort port) {
        this.port = port;
    }

    synchronized void add(GroupId group, Ticket ticket) {
        classes.computeIfAbsent(
                        ticket.name().kind().substring(OutboxLayout.TASK.length()),
                        _ -> new TaskClass())
                .waiting
                .computeIfAbsent(group, _ -> new ArrayDeque<>())
                .add(ticket);
    }

    /// Starts the tasks for which there is room.
    void start() {
        if (needsConfirmation()) {
            port.node.scheduler().spawn(this::confirm);
        }
        for (Attempt next : takeStartable()) {
            port.node.scheduler().spawn(() -> port.runAlone(() -> run(next)));
        }
    }

    private synchronized boolean needsConfirmation() {
        boolean asks = pause == Pause.UNKNOWN && !classes.isEmpty();
        pause = asks ? Pause.ASKED : pause;
        return asks;
    }

    private void confirm() {
        boolean isConfirmed = port.zero.confirmed(CONFIRMATION) != null;
        synchronized (this) {
            pause = isConfirmed ? Pause.KNOWN : Pause.UNKNOWN;
        }
        if (isConfirmed) {
            start();
        }
    }

    /// Why no task of a class starts now; empty if one may.
    private String obstacle(String name, TaskClass tasks) {
        Tasks.Definition definition = port.handlers.tasks().find(name);
        if (isDraining) {
            return "the node stops";
        } else if (pause != Pause.KNOWN) {
            return "group 0 has not confirmed that tasks may run";
        } else if (!TaskPause.causeIn(port.zero.view()).isEmpty()) {
            return "tasks are paused";
        } else if (definition == null) {
            return "this node has registered no handler for it";
        }
        return tasks.running < definition.concurrency()
                ? ""
                : "as many of its class run as their concurrency allows";
    }

    private synchronized List<Attempt> takeStartable() {
        List<Attempt> started = new ArrayList<>(0);
        classes.forEach((name, tasks) -> {
            while (obstacle(name, tasks).isEmpty()) {
                Tasks.Definition definition = port.handlers.tasks().find(name);
                Ticket next = definition == null ? null : next(tasks);
                if (definition == null || next == null) {
                    break;
                }
                tasks.running++;
                started.add(new Attempt(next, definition));
            }
        });
        attempts.addAll(started);
        return started;
    }

    private @Nullable Ticket next(TaskClass tasks) {
        for (GroupId group : List.copyOf(tasks.waiting.keySet())) {
            ArrayDeque<Ticket> own = Objects.requireNonNull(tasks.waiting.get(group));
            while (!own.isEmpty() && own.element().isObsolete()) {
                own.remove();
            }
            if (!own.isEmpty() && port.leads(group)) {
                tasks.waiting.putLast(group, own);
                return own.remove();
            }
        }
        return null;
    }

    private void run(Attempt attempt) {
        String place = "the task " + attempt.definition.name();
        List<Throwable> thrown = new ArrayList<>(0);
        Bytes result = Bytes.EMPTY;
        attempt.runOn(Thread.currentThread());
        try {
            result = resultOf(attempt);
        } catch (Throwable failure) {
            thrown.add(failure);
        }
        attempt.runOn(null);
        synchronized (this) {
            attempts.remove(attempt);
            Objects.requireNonNull(classes.get(attempt.definition.name())).running--;
            unstoredResults++;
        }
        var _ =
                (thrown.isEmpty()
                                ? finish(attempt.ticket, result)
                                : fail(attempt, place, thrown.getFirst()))
                        .thenRun(this::stored);
        start();
    }

    /// The encoded message; empty for none.
    private Bytes resultOf(Attempt attempt) throws Exception {
        Object input = port.handlers.decode(attempt.ticket.name().owner(), attempt.entry);
        Write<?> result = attempt.definition.handler().run(attempt, input);
        return result == null
                ? Bytes.EMPTY
                : EntityRequest.Call.of(
                                port.handlers.type(attempt.type()), attempt.key(), result, null)
                        .encode();
    }

    /// A result that cannot be applied now is stored, so that the task does not run again.
    private CompletableFuture<Void> finish(Ticket ticket, Bytes result) {
        return result.isEmpty()
                ? port.insist(ticket, Action.FINISH, result)
                : port.attempt(ticket, Action.FINISH, result)
                        .thenCompose(failure ->
                                failure.isEmpty()
                                        ? CompletableFuture.completedFuture(null)
                                        : port.insist(ticket, Action.STORE, result));
    }

    private CompletableFuture<Void> fail(Attempt attempt, String place, Throwable thrown) {
        if (thrown instanceof Refusal refusal) {
            try {
                EntityType sender = port.handlers.type(attempt.type());
                Bytes refused =
                        EntityResult.Refused.of(sender.name(), sender.formats(), refusal).encode();
                return port.attempt(attempt.ticket, Action.REFUSE, refused)
                        .thenCompose(failure ->
                                failure.isEmpty()
                                        ? CompletableFuture.completedFuture(null)
                                        : port.fail(attempt.ticket, failure));
            } catch (EntityException | UnknownCommand unstorable) {
                return fail(attempt, place, unstorable);
            }
        }
        if (attempt.isInterrupted()) {
            return CompletableFuture.completedFuture(null); // its timeout is the failure
        }
        port.node.code().failed(place, thrown);
        return port.fail(attempt.ticket, place + " threw " + UserCode.describe(thrown));
    }

    private synchronized void stored() {
        unstoredResults--;
    }

    /// Ends the attempts whose time is over, and forgets obsolete tickets.
    ///
    /// @return whether any task waits or runs
    boolean sweep() {
        long nowNanos = port.node.scheduler().nanos();
        for (Attempt one : running()) {
            if (nowNanos - one.deadlineNanos >= 0 && one.interrupt()) {
                var _ =
                        port.fail(
                                one.ticket,
                                "the task %s has not returned within %d ms"
                                        .formatted(
                                                one.definition.name(),
                                                one.definition.timeout().toMillis()));
            }
        }
        synchronized (this) {
            for (TaskClass tasks : classes.values()) {
                tasks.waiting.values().forEach(own -> own.removeIf(Ticket::isObsolete));
                tasks.waiting.values().removeIf(ArrayDeque::isEmpty);
            }
            classes.values().removeIf(tasks -> tasks.running == 0 && tasks.waiting.isEmpty());
            return !classes.isEmpty();
        }
    }

    private synchronized List<Attempt> running() {
        return List.copyOf(attempts);
    }

    /// Passes the first waiting ticket of each class and group, and why it waits.
    synchronized void forEachWaiting(BiConsumer<Ticket, String> visitor) {
        classes.forEach((name, tasks) ->
                tasks.waiting.forEach((group, own) -> {
                    if (!own.isEmpty() && !own.element().isObsolete() && port.leads(group)) {
                        visitor.accept(own.element(), obstacle(name, tasks));
                    }
                }));
    }

    /// Starts no more tasks.
    ///
    /// @return whether all have ended, and their results are stored
    synchronized boolean drain() {
        isDraining = true;
        return attempts.isEmpty() && unstoredResults == 0;
    }

    void interruptAll() {
        running().forEach(Attempt::interrupt);
    }
}
