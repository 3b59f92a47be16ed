package dev.quorate.entities.machine;

import dev.quorate.boundary.UserCode;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.Task;
import dev.quorate.entity.Tasks;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.OutboxIndex.Ticket;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.metadata.TaskPause;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs the tasks of the groups that this node leads, and sends their results (rules M7 and M13).
/// Each class of tasks has its own limit, which its senders share (ADR 102). Thread-safe.
final class TaskRunner {
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);

    /// Attempts that ignore their interrupt keep a thread: so many of one task and of one sender,
    /// and of one class beyond its concurrency.
    private static final int HUNG_OF_TASK_MAX = 2;

    private static final int HUNG_OF_SENDER_MAX = 32;
    private static final int HUNG_OF_CLASS_MAX = 256;

    /// How long a sender counts as slow after a timeout: longer than any backoff.
    private static final Duration SLOW = Duration.ofMinutes(10);

    private static final int SLOW_SENDERS_MAX = 10_000;
    private static final int LISTED_MAX = 8;

    private final OutboxPort port;
    private final Map<String, TaskClass> classes = new TreeMap<>();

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
        final WaitingTasks waiting = new WaitingTasks();
        final Set<Attempt> running = new LinkedHashSet<>();

        /// Attempts whose time is over. They do not count in the concurrency.
        final Set<Attempt> hung = new LinkedHashSet<>();

        /// The senders with a recent timeout, and until when that counts; the earliest first.
        final SequencedMap<EntityName, Long> slow = new LinkedHashMap<>();

        /// Tells why no task of a sender starts now, although others may; empty if one may.
        Function<EntityName, String> obstacles(int concurrency) {
            long ofSlow =
                    slow.isEmpty()
                            ? 0
                            : running.stream().filter(one -> slow.containsKey(one.sender)).count();
            Map<EntityName, Long> hungBySender =
                    hung.stream()
                            .collect(
                                    Collectors.groupingBy(
                                            one -> one.sender, Collectors.counting()));
            return sender -> {
                if (hungBySender.getOrDefault(sender, 0L) >= HUNG_OF_SENDER_MAX) {
                    return "too many attempts of its entity have not returned after their timeout";
                }
                return 2 * ofSlow >= concurrency && slow.containsKey(sender)
                        ? "entities whose tasks time out share half of the concurrency"
                        : "";
            };
        }

        void forgetSlow(long nowNanos) {
            while (slow.size() > SLOW_SENDERS_MAX
                    || (!slow.isEmpty() && slow.firstEntry().getValue() - nowNanos <= 0)) {
                slow.pollFirstEntry();
            }
        }

        boolean isIdle() {
            return running.isEmpty() && hung.isEmpty() && waiting.isEmpty() && slow.isEmpty();
        }
    }

    private final class Attempt implements Task {
        final Ticket ticket;
        final EntityName sender;
        final OutboxEntry entry;
        final Tasks.Definition definition;
        final long deadlineNanos;
        private @Nullable Thread thread;
        private boolean isInterrupted;
        private boolean hasEnded;

        Attempt(Ticket ticket, Tasks.Definition definition) {
            this.ticket = ticket;
            this.definition = definition;
            sender = ticket.name().owner();
            entry = Objects.requireNonNull(OutboxEntry.in(ticket.head()));
            deadlineNanos = port.node.scheduler().nanos() + definition.timeout().toNanos();
        }

        @Override
        public String id() {
            return entry.key();
        }

        @Override
        public String type() {
            return sender.type();
        }

        @Override
        public String key() {
            return sender.name().toUtf8();
        }

        @Override
        public int attempt() {
            return entry.failure() == null ? 1 : entry.failure().attempts() + 1;
        }

        /// @return false if its time is over already
        synchronized boolean begin() {
            thread = Thread.currentThread();
            return !isInterrupted;
        }

        /// @return whether its outcome counts. After an interrupt, handlers often return or refuse
        ///   without having done their work
        synchronized boolean end() {
            hasEnded = true;
            var _ = Thread.interrupted();
            return !isInterrupted;
        }

        /// @return false if it has ended, or was interrupted before
        synchronized boolean interrupt() {
            if (hasEnded || isInterrupted) {
                return false;
            }
            isInterrupted = true;
            Optional.ofNullable(thread).ifPresent(Thread::interrupt);
            return true;
        }

        String place() {
            return "the task " + definition.name();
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
                .add(group, ticket);
    }

    /// Starts the tasks for which there is room.
    void start() {
        if (needsConfirmation()) {
            port.node.scheduler().spawn(this::confirm);
        }
        List<Ticket> refused = new ArrayList<>(0);
        List<Attempt> started = takeStartable(refused);
        refused.forEach(one -> {
            var _ =
                    port.fail(
                            one,
                            "its earlier attempts ignore their interrupts, and have not returned");
        });
        for (Attempt next : started) {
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
        } else if (!port.handlers.context().get().areTasksChecked()) {
            return "its node has not compared its class with the stored one yet";
        } else if (!TaskPause.causeIn(port.zero.view()).isEmpty()) {
            return "tasks are paused";
        } else if (definition == null) {
            return "this node has registered no handler for it";
        }
        if (tasks.hung.size() - definition.concurrency() >= HUNG_OF_CLASS_MAX) {
            return "too many attempts of its class have not returned after their timeout";
        }
        return tasks.running.size() < definition.concurrency()
                ? ""
                : "as many of its class run as their concurrency allows";
    }

    /// @param refused receives the tasks that must not take a further thread
    private synchronized List<Attempt> takeStartable(List<Ticket> refused) {
        List<Attempt> started = new ArrayList<>(0);
        classes.forEach((name, tasks) -> {
            while (obstacle(name, tasks).isEmpty()) {
                Tasks.Definition definition = port.handlers.tasks().find(name);
                Ticket next = definition == null ? null : next(tasks, definition);
                if (definition == null || next == null) {
                    break;
                }
                if (tasks.hung.stream().filter(one -> one.ticket.name().equals(next.name())).count()
                        >= HUNG_OF_TASK_MAX) {
                    refused.add(next);
                } else {
                    started.add(new Attempt(next, definition));
                    tasks.running.add(started.getLast());
                }
            }
        });

        return started;
    }

    private @Nullable Ticket next(TaskClass tasks, Tasks.Definition definition) {
        Function<EntityName, String> obstacles = tasks.obstacles(definition.concurrency());
        return tasks.waiting.poll(port::leads, sender -> obstacles.apply(sender).isEmpty());
    }

    private void run(Attempt attempt) {
        Supplier<CompletableFuture<Void>> store = () -> CompletableFuture.completedFuture(null);
        Supplier<CompletableFuture<Void>> outcome = attempt.begin() ? outcomeOf(attempt) : store;
        if (attempt.end()) {
            store = outcome;
        }
        synchronized (this) {
            TaskClass tasks = Objects.requireNonNull(classes.get(attempt.definition.name()));
            tasks.running.remove(attempt);
            tasks.hung.remove(attempt);
            unstoredResults++;
        }
        var _ = store.get().thenRun(this::stored);
        start();
    }

    /// Runs the handler, and returns what stores its outcome.
    private Supplier<CompletableFuture<Void>> outcomeOf(Attempt attempt) {
        try {
            Object input = port.handlers.decode(attempt.sender, attempt.entry);
            Write<?> result = attempt.definition.handler().run(attempt, input);
            return () ->
                    result == null
                            ? port.insist(attempt.ticket, Action.FINISH, Bytes.EMPTY)
                            : encoded(
                                    attempt,
                                    sender ->
                                            EntityRequest.Call.of(
                                                            sender, attempt.key(), result, null)
                                                    .encode(),
                                    call -> finish(attempt.ticket, call));
        } catch (Refusal refusal) {
            return () ->
                    encoded(
                            attempt,
                            sender ->
                                    EntityResult.Refused.of(
                                                    sender.name(), sender.formats(), refusal)
                                            .encode(),
                            refused -> refuse(attempt.ticket, refused));
        } catch (Throwable thrown) {
            return () -> {
                port.node.code().failed(attempt.place(), thrown);
                return port.fail(
                        attempt.ticket, attempt.place() + " threw " + UserCode.describe(thrown));
            };
        }
    }

    /// Stores an outcome. If it cannot be encoded, a retry would only repeat the task's work.
    private CompletableFuture<Void> encoded(
            Attempt attempt,
            Function<EntityType, Bytes> encoder,
            Function<Bytes, CompletableFuture<Void>> store) {
        Bytes outcome;
        try {
            outcome = encoder.apply(port.handlers.type(attempt.type()));
        } catch (RuntimeException | VirtualMachineError | LinkageError unstorable) {
            String cause =
                    "%s has run, but its result cannot be stored: %s"
                            .formatted(attempt.place(), unstorable.getMessage());
            return port.insist(attempt.ticket, Action.PARK, Bytes.utf8(Handlers.shortened(cause)));
        }
        return store.apply(outcome);
    }

    /// A result that cannot be applied now is stored, so that the task does not run again.
    private CompletableFuture<Void> finish(Ticket ticket, Bytes result) {
        return port.attempt(ticket, Action.FINISH, result)
                .thenCompose(failure ->
                        failure.isEmpty()
                                ? CompletableFuture.completedFuture(null)
                                : port.insist(ticket, Action.STORE, result));
    }

    private CompletableFuture<Void> refuse(Ticket ticket, Bytes refusal) {
        return port.attempt(ticket, Action.REFUSE, refusal)
                .thenCompose(failure ->
                        failure.isEmpty()
                                ? CompletableFuture.completedFuture(null)
                                : port.fail(ticket, failure));
    }

    private synchronized void stored() {
        unstoredResults--;
    }

    /// Ends the attempts whose time is over, and forgets obsolete tickets.
    ///
    /// @return whether anything remains
    boolean sweep() {
        long nowNanos = port.node.scheduler().nanos();
        for (Attempt one : running()) {
            if (nowNanos - one.deadlineNanos >= 0 && timeOut(one, nowNanos)) {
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
                tasks.waiting.removeObsolete();
                tasks.forgetSlow(nowNanos);
            }
            classes.values().removeIf(TaskClass::isIdle);
            return !classes.isEmpty();
        }
    }

    /// Interrupts an attempt, whose sender is slow before the freed place is taken.
    ///
    /// @return false if it has ended, or was interrupted before
    private synchronized boolean timeOut(Attempt attempt, long nowNanos) {
        if (!attempt.interrupt()) {
            return false;
        }
        TaskClass tasks = Objects.requireNonNull(classes.get(attempt.definition.name()));
        tasks.running.remove(attempt);
        tasks.hung.add(attempt);
        tasks.slow.putLast(
                attempt.sender, nowNanos + SLOW.plus(attempt.definition.timeout()).toNanos());
        return true;
    }

    private synchronized List<Attempt> running() {
        return classes.values().stream().flatMap(tasks -> tasks.running.stream()).toList();
    }

    /// Some of the attempts that have not returned after their timeout.
    synchronized List<String> hung() {
        return classes.values().stream()
                .flatMap(tasks -> tasks.hung.stream())
                .map(one ->
                        "%s of entity %s, %s"
                                .formatted(one.place(), one.type(), Handlers.keyOf(one.sender)))
                .distinct()
                .limit(LISTED_MAX)
                .toList();
    }

    /// Passes the first waiting ticket of each class and sender, and why it waits.
    synchronized void forEachWaiting(BiConsumer<Ticket, String> visitor) {
        classes.forEach((name, tasks) -> {
            String ofClass = obstacle(name, tasks);
            Tasks.Definition definition = port.handlers.tasks().find(name);
            Function<EntityName, String> why =
                    ofClass.isEmpty() && definition != null
                            ? tasks.obstacles(definition.concurrency())
                            : _ -> ofClass;
            tasks.waiting
                    .firstOfEach(port::leads)
                    .forEach(first -> visitor.accept(first, why.apply(first.name().owner())));
        });
    }

    /// Starts no more tasks.
    ///
    /// @return whether all have ended, and their results are stored
    synchronized boolean drain() {
        isDraining = true;
        return running().isEmpty() && unstoredResults == 0;
    }

    void interruptAll() {
        running().forEach(Attempt::interrupt);
    }
}
