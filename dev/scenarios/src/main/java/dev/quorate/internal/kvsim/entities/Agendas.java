package dev.quorate.internal.kvsim.entities;

import dev.quorate.entity.AttemptsExhausted;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.NestedRefusal;
import dev.quorate.entity.RetryLater;
import dev.quorate.entity.RetryPolicy;
import dev.quorate.entity.Sorted;
import dev.quorate.entity.Task;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Entities that delay, enqueue and cancel tasks and messages, and note what happens too early,
/// twice or out of order. The model notes when attempts begin.
public final class Agendas {
    private static final int ATTEMPTS = 3;
    private static final List<String> QUEUES = List.of("a", "b");

    /// The ids of the items that have not ended, by their numbers.
    private static final Sorted<Long, String> OPEN = Sorted.of("open", Long.class, String.class);

    private static final Sorted<Long, String> CANCELLED =
            Sorted.of("cancelled", Long.class, String.class);

    /// The delayed messages that have arrived, by their sender and number.
    private static final Sorted<String, Reminder> ARRIVED =
            Sorted.of("arrived", String.class, Reminder.class);

    public enum Kind {
        AT_ONCE,
        QUEUED,
        DELAYED_TASK,
        DELAYED_MESSAGE
    }

    public enum Fate {
        SUCCEEDS,
        REFUSED,
        NESTED_REFUSAL,
        /// All its attempts fail.
        DOOMED,
        /// Its first attempt names the time of the next.
        POSTPONED
    }

    /// The state of one entity.
    ///
    /// @param ended for each queue, the number of its last task that has ended
    public record Agenda(long items, Map<String, Long> ended, String faults) {
        Agenda unless(boolean holds, Object fault) {
            return holds ? this : new Agenda(items, ended, faults + fault);
        }
    }

    /// Creates an item.
    ///
    /// @param other the target of a message, and the fairness key of a task
    public record Plan(Kind kind, Fate fate, String other, int delayMillis)
            implements Write<Boolean> {}

    /// Tries to cancel the open item that has so many newer ones.
    public record Cancel(int age) implements Write<Boolean> {}

    /// @param queue empty for none
    record Job(long number, String queue, String tenant, Fate fate, Instant due) {}

    record Done(Job job) implements Write<Boolean> {}

    record Reminder(String from, long number, Instant due) implements Write<Boolean> {}

    record Reminded(long number) implements Write<Boolean> {}

    public record Delete() implements Write<Boolean> {}

    public record Audit() implements Read<Report> {}

    public record Report(String faults, List<Long> open, List<String> cancelled) {}

    /// An attempt that has begun, as the one with this place among all events.
    private record Begin(String key, Job job, int event) {}

    public final Entity<Agenda> type =
            Entity.of("agenda", new Agenda(0, Map.of(), ""))
                    .with(OPEN)
                    .with(CANCELLED)
                    .with(ARRIVED)
                    .onWrite(Plan.class, Agendas::plan)
                    .onWrite(Cancel.class, this::cancel)
                    .onWrite(
                            Done.class,
                            (own, done) ->
                                    end(
                                            own,
                                            done.job(),
                                            done.job().fate() == Fate.SUCCEEDS
                                                    || done.job().fate() == Fate.POSTPONED))
                    .onRefused(
                            Job.class,
                            (own, job, refusal) -> end(own, job, fits(job.fate(), refusal)))
                    .onWrite(Reminder.class, this::remind)
                    .onWrite(Reminded.class, (own, reminded) -> close(own, reminded.number()))
                    .onWrite(
                            Delete.class,
                            (own, _) -> {
                                own.delete();
                                return true;
                            })
                    .onRead(
                            Audit.class,
                            (own, _) ->
                                    new Report(
                                            own.get().faults(),
                                            own.range(OPEN).keys(),
                                            own.range(CANCELLED).values()));

    /// Whether handlers and tasks throw at random.
    public boolean misbehaves;

    private @Nullable SimEntities program;

    /// The first attempt of each task, by its id.
    private final Map<String, Begin> begins = new TreeMap<>();

    /// The event at which a handler first saw the end of a task, by its entity and number.
    private final Map<String, Integer> ends = new TreeMap<>();

    private int events;

    public void runIn(SimEntities running) {
        program = running;
    }

    private SimEntities program() {
        return Objects.requireNonNull(program);
    }

    private void misbehave(String where) {
        if (misbehaves && program().random.chance(0.08)) {
            program().count("failures of " + where);
            throw new IllegalStateException("a fault in " + where);
        }
    }

    private static boolean plan(EntityHandle<Agenda> own, Plan plan) {
        Agenda old = own.get();
        long number = old.items() + 1;
        own.set(new Agenda(number, old.ended(), old.faults()));
        boolean isDelayed = plan.kind() == Kind.DELAYED_TASK || plan.kind() == Kind.DELAYED_MESSAGE;
        // many items have the same time
        Instant due =
                isDelayed
                        ? Instant.ofEpochMilli(
                                (own.time().toEpochMilli() + plan.delayMillis()) / 250 * 250 + 250)
                        : own.time();
        String queue =
                plan.kind() == Kind.QUEUED ? QUEUES.get(plan.delayMillis() % QUEUES.size()) : "";
        Job job = new Job(number, queue, plan.other(), plan.fate(), due);
        own.put(
                OPEN,
                number,
                switch (plan.kind()) {
                    case AT_ONCE -> own.start(job);
                    case QUEUED -> own.enqueue(queue, job);
                    case DELAYED_TASK -> own.start(job, due);
                    case DELAYED_MESSAGE ->
                            own.send(
                                    "agenda",
                                    plan.other(),
                                    new Reminder(own.key(), number, due),
                                    due);
                });
        return true;
    }

    private boolean cancel(EntityHandle<Agenda> own, Cancel cancel) {
        List<Long> open = own.range(OPEN).keys();
        if (open.isEmpty()) {
            return false;
        }
        long number = open.reversed().get(cancel.age() % open.size());
        String id = own.get(OPEN, number).orElseThrow();
        boolean isCancelled = own.cancel(id);
        if (isCancelled) {
            own.remove(OPEN, number);
            own.put(CANCELLED, number, id);
        }
        program().count(isCancelled ? "cancellations" : "late cancellations");
        if (cancel.age() == 0 && program().random.chance(0.2)) {
            throw new Refusal("undone");
        }
        return isCancelled;
    }

    private static boolean close(EntityHandle<Agenda> own, long number) {
        own.set(
                own.get()
                        .unless(
                                own.remove(OPEN, number),
                                " item " + number + " has ended twice, or after its cancellation"));
        return true;
    }

    /// Any task may use up its attempts, since faults fail them too.
    private boolean fits(Fate fate, Refusal refusal) {
        Optional<AttemptsExhausted> exhausted = refusal.reason(AttemptsExhausted.class);
        if (exhausted.isPresent()) {
            program().count("exhausted tasks");
            return exhausted.get().attempts() >= ATTEMPTS;
        }
        return fate == (refusal instanceof NestedRefusal ? Fate.NESTED_REFUSAL : Fate.REFUSED);
    }

    private boolean end(EntityHandle<Agenda> own, Job job, boolean isExpected) {
        ends.putIfAbsent(own.key() + " " + job.number(), events++);
        Agenda old = own.get();
        Map<String, Long> ended = new TreeMap<>(old.ended());
        long last = Objects.requireNonNullElse(ended.put(job.queue(), job.number()), 0L);
        own.set(
                new Agenda(old.items(), ended, old.faults())
                        .unless(isExpected, " " + job + " has another end")
                        .unless(!own.time().isBefore(job.due()), " " + job + " is early")
                        .unless(
                                job.queue().isEmpty() || last < job.number(),
                                " " + job + " has ended after " + last));
        misbehave("results");
        return close(own, job.number());
    }

    private boolean remind(EntityHandle<Agenda> own, Reminder reminder) {
        boolean isOvertaken =
                own.range(ARRIVED).values().stream()
                        .anyMatch(one ->
                                one.from().equals(reminder.from())
                                        && one.number() > reminder.number()
                                        && !one.due().isBefore(reminder.due()));
        own.set(
                own.get()
                        .unless(!isOvertaken, " " + reminder + " was overtaken")
                        .unless(
                                !own.time().isBefore(reminder.due()),
                                " " + reminder + " is early"));
        own.put(ARRIVED, reminder.from() + " " + reminder.number(), reminder);
        own.send("agenda", reminder.from(), new Reminded(reminder.number()));
        misbehave("messages");
        program().count("delayed messages");
        return true;
    }

    public Tasks tasks(Scheduler scheduler) {
        return Tasks.of()
                .on(Job.class, 3, Duration.ofSeconds(1), (task, job) -> run(scheduler, task, job))
                .withRetry(
                        Job.class,
                        RetryPolicy.backoff(Duration.ofMillis(30), Duration.ofMillis(200))
                                .withAttempts(ATTEMPTS))
                .withFairness(Job.class, job -> job.number() % 4 == 0 ? null : job.tenant());
    }

    private Done run(Scheduler scheduler, Task task, Job job) {
        boolean isFirst =
                begins.putIfAbsent(task.id(), new Begin(task.key(), job, events++)) == null;
        program().count(isFirst ? "tasks" : "repeated tasks");
        scheduler.sleep(
                program()
                        .random
                        .nextLong(
                                misbehaves && program().random.chance(0.02)
                                        ? 1_500_000_000L
                                        : 30_000_000L));
        misbehave("tasks");
        if (job.fate() == Fate.POSTPONED && isFirst) {
            throw new RetryLater("not now", Duration.ofMillis(300));
        }
        return switch (job.fate()) {
            case SUCCEEDS, POSTPONED -> new Done(job);
            case REFUSED -> throw new Refusal("declined");
            case NESTED_REFUSAL -> throw new NestedRefusal(new Refusal("declined"));
            case DOOMED -> throw new IllegalStateException("doomed");
        };
    }

    /// A restore has undone what the model has seen.
    public void forget() {
        begins.clear();
        ends.clear();
    }

    /// What is wrong once the outboxes are empty; empty if nothing is.
    public String faultIn(Map<String, Report> reports) {
        for (Map.Entry<String, Report> one : reports.entrySet()) {
            Report report = one.getValue();
            if (!report.faults().isEmpty() || !report.open().isEmpty()) {
                return "%s has the faults [%s ] and the open items %s"
                        .formatted(one.getKey(), report.faults(), report.open());
            }
            for (String id : report.cancelled()) {
                if (begins.containsKey(id)) {
                    return begins.get(id) + " has run, although it was cancelled";
                }
            }
        }
        for (Begin later : begins.values()) {
            for (Begin earlier : begins.values()) {
                boolean isBefore =
                        earlier.key().equals(later.key())
                                && !later.job().queue().isEmpty()
                                && earlier.job().queue().equals(later.job().queue())
                                && earlier.job().number() < later.job().number();
                if (isBefore
                        && ends.getOrDefault(earlier.key() + " " + earlier.job().number(), 0)
                                > later.event()) {
                    return later + " has begun before the end of " + earlier;
                }
            }
        }
        return "";
    }
}
