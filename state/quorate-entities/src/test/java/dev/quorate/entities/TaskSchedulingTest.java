package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entity.AttemptsExhausted;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.NestedRefusal;
import dev.quorate.entity.RetryLater;
import dev.quorate.entity.RetryPolicy;
import dev.quorate.entity.Sorted;
import dev.quorate.entity.Tasks;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// Delays, queues and retry policies on one machine (rules M14, M15 and M17).
class TaskSchedulingTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Sorted<Long, String> LOG = Sorted.of("log", Long.class, String.class);

    /// Runs the next script of the test.
    record Run() implements Write<String> {}

    record Note(String text) implements Write<Boolean> {}

    record Job(String text) {}

    private Function<EntityHandle<Long>, Object> script = _ -> "";
    private boolean isBroken;
    private final List<String> runs = new ArrayList<>();

    private final Entity<Long> type =
            Entity.of("box", 0L)
                    .with(LOG)
                    .onWrite(Run.class, (box, _) -> script.apply(box).toString())
                    .onWrite(Note.class, (box, note) -> note(box, note.text()))
                    .onRefused(
                            Job.class,
                            (box, job, refusal) -> note(box, job.text() + " " + describe(refusal)));

    private final EntityTester<Long> boxes = EntityTester.of(type);

    private final Tasks echo =
            Tasks.of()
                    .on(
                            Job.class,
                            (_, job) -> {
                                runs.add(job.text());
                                return new Note(job.text());
                            });

    private static String describe(Refusal refusal) {
        return refusal.reason(AttemptsExhausted.class)
                .map(end -> "after " + end.attempts())
                .orElse(refusal instanceof NestedRefusal ? "nested" : "own");
    }

    private boolean note(EntityHandle<Long> box, String text) {
        if (isBroken) {
            throw new IllegalStateException("a bug");
        }
        box.put(LOG, box.set(box.get() + 1), text);
        return true;
    }

    private String run(Function<EntityHandle<Long>, Object> next) {
        script = next;
        return boxes.ask("ada", new Run());
    }

    private boolean cancel(String id) {
        return Boolean.parseBoolean(run(box -> box.cancel(id)));
    }

    private List<String> logOf(String key) {
        return boxes.inspect(key, box -> box.range(LOG).values());
    }

    @Test
    void aDelayedTaskCanBeCancelledOnlyBeforeItsTime() {
        String first = run(box -> box.start(new Job("first"), HOUR));
        String second = run(box -> box.start(new Job("second"), box.time().plus(HOUR)));
        boxes.advance(HOUR.minusSeconds(1));
        boxes.run(echo);
        assertThat(boxes.delayed())
                .extracting(EntityTester.Delayed::id)
                .containsExactly(first, second);

        assertThat(cancel(first)).isTrue();
        assertThat(cancel(first)).isFalse();
        boxes.advance(Duration.ofSeconds(2));
        assertThat(cancel(second)).isFalse();
        boxes.run(echo);
        assertThat(logOf("ada")).containsExactly("second");
    }

    @Test
    void aCancellationIsPartOfItsCall() {
        String id = run(box -> box.start(new Job("kept"), HOUR));
        assertThatThrownBy(() ->
                        run(box -> {
                            assertThat(box.cancel(id)).isTrue();
                            assertThat(box.cancel(id)).isFalse();
                            throw new Refusal("undone");
                        }))
                .isInstanceOf(Refusal.class);
        assertThat(run(box -> box.cancel(box.start(new Job("never"))))).isEqualTo("true");

        boxes.advance(HOUR);
        boxes.run(echo);
        assertThat(runs).containsExactly("kept");
    }

    @Test
    void delayedMessagesWithOneTimeKeepTheirOrder() {
        Instant time = boxes.time().plus(HOUR);
        List<String> texts = IntStream.range(0, 40).mapToObj(Integer::toString).toList();
        for (List<String> half : List.of(texts.subList(0, 20), texts.subList(20, 40))) {
            run(box ->
                    half.stream()
                            .map(text -> box.send(type, "bob", new Note(text), time))
                            .toList());
        }
        boxes.advance(HOUR.multipliedBy(2));
        boxes.deliver();
        assertThat(logOf("bob")).isEqualTo(texts);
    }

    @Test
    void aDelayedMessageDoesNotReviveItsDeletedSender() {
        run(box ->
                box.send(type, "ada", new Note("to itself"), HOUR)
                        + box.send(type, "bob", new Note("to another"), HOUR));
        run(box -> {
            box.delete();
            return "";
        });
        boxes.advance(HOUR);
        boxes.deliver();
        assertThat(boxes.<Boolean>inspect("ada", EntityView::exists)).isFalse();
        assertThat(logOf("bob")).containsExactly("to another");
    }

    @Test
    void aQueueIsAListWithAnyCancellations() {
        Random random = new Random(1);
        List<String> ids = new ArrayList<>();
        for (int step = 0; step < 400; step++) {
            int choice = random.nextInt(5);
            if (choice < 3 || ids.isEmpty()) {
                ids.add(run(box -> box.enqueue("q", new Job(""))));
            } else if (choice == 3) {
                int at = random.nextInt(ids.size());
                assertThat(cancel(ids.get(at))).isEqualTo(at > 0);
                ids.subList(at, at > 0 ? at + 1 : at).clear();
            } else {
                boxes.finish(boxes.started().getFirst(), null);
                ids.removeFirst();
            }
            assertThat(boxes.started()).hasSize(Math.min(1, ids.size()));
            assertThat(
                            Stream.concat(
                                            boxes.started().stream(),
                                            boxes.queued("ada", "q").stream())
                                    .map(EntityTester.Started::id))
                    .isEqualTo(ids);
        }
    }

    @Test
    void aQueueWaitsForAResultThatCannotBeAppliedYet() {
        run(box -> box.enqueue("q", new Job("a")) + box.enqueue("q", new Job("b")));
        isBroken = true;
        assertThatThrownBy(() -> boxes.run(echo)).hasMessageContaining("a bug");
        assertThat(runs).containsExactly("a");

        isBroken = false;
        boxes.deliver();
        boxes.run(echo);
        assertThat(logOf("ada")).containsExactly("a", "b");
    }

    private Tasks failing(Supplier<RuntimeException> failure) {
        return Tasks.of()
                .on(
                        Job.class,
                        (task, _) -> {
                            runs.add(Integer.toString(task.attempt()));
                            throw failure.get();
                        })
                .withRetry(
                        Job.class, RetryPolicy.backoff(HOUR, HOUR.multipliedBy(3)).withAttempts(4));
    }

    /// The hours after which further attempts are made.
    private List<Integer> hoursOfAttempts(Tasks tasks) {
        List<Integer> hours = new ArrayList<>();
        for (int hour = 0; hour < 24; hour++) {
            int before = runs.size();
            boxes.run(tasks);
            if (runs.size() > before) {
                hours.add(hour);
            }
            boxes.advance(HOUR);
        }
        return hours;
    }

    @Test
    void aPolicyHasABackoffAndEndsWithARefusal() {
        run(box -> box.start(new Job("job")));
        assertThat(hoursOfAttempts(failing(() -> new IllegalStateException("down"))))
                .containsExactly(0, 1, 3, 6);
        assertThat(runs).containsExactly("1", "2", "3", "4");
        assertThat(logOf("ada")).containsExactly("job after 4");
    }

    @Test
    void aHandlerNamesTheTimeOfItsNextAttempt() {
        run(box -> box.start(new Job("job")));
        Tasks tasks =
                failing(() ->
                        runs.size() == 1
                                ? new RetryLater("busy", HOUR.multipliedBy(5))
                                : new RetryLater("busy", boxes.time().plus(HOUR.multipliedBy(7))));
        assertThat(hoursOfAttempts(tasks)).containsExactly(0, 5, 12, 19);
    }

    @Test
    void anExhaustedTaskDoesNotRunAgainIfItsRefusalFails() {
        Tasks once =
                failing(() -> new IllegalStateException("down"))
                        .withRetry(Job.class, RetryPolicy.DEFAULT.withAttempts(1));
        run(box -> box.start(new Job("job")));
        isBroken = true;
        assertThatThrownBy(() -> boxes.run(once)).hasMessageContaining("a bug");

        isBroken = false;
        boxes.advance(HOUR);
        boxes.run(once);
        assertThat(runs).containsExactly("1");
        assertThat(logOf("ada")).containsExactly("job after 1");
    }

    @Test
    void aRefusalSurvivesTheFailureOfItsHandler() {
        Tasks refusing =
                failing(() -> new Refusal("declined"))
                        .withRetry(Job.class, RetryPolicy.DEFAULT.withAttempts(1));
        run(box -> box.start(new Job("job")));
        isBroken = true;
        assertThatThrownBy(() -> boxes.run(refusing)).hasMessageContaining("a bug");

        isBroken = false;
        boxes.advance(HOUR);
        boxes.run(refusing);
        assertThat(runs).containsExactly("1");
        assertThat(logOf("ada")).containsExactly("job own");
    }

    @Test
    void aTaskWhoseResultIsRefusedRunsOnce() {
        run(box -> box.start(new Job("job")));
        script =
                _ -> {
                    throw new Refusal("no");
                };
        boxes.run(
                Tasks.of()
                        .on(
                                Job.class,
                                (_, job) -> {
                                    runs.add(job.text());
                                    return new Run();
                                }));
        assertThat(runs).hasSize(1);
        assertThatThrownBy(boxes::deliver).hasMessageContaining("no onRefused");
    }

    @Test
    void theRefusalOfACallDiffersFromThatOfItsTask() {
        Entity<Long> strict =
                Entity.of("strict", 0L)
                        .onWrite(
                                Run.class,
                                (_, _) -> {
                                    throw new Refusal("no");
                                });
        EntityTester<Long> both = EntityTester.of(type, Entities.of(type, strict));
        script = box -> box.enqueue("q", new Job("calls")) + box.enqueue("q", new Job("refuses"));
        both.ask("ada", new Run());
        both.run(
                Tasks.of()
                        .on(
                                Job.class,
                                (_, job) -> {
                                    if (job.text().equals("calls")) {
                                        both.with(strict).ask("key", new Run());
                                    }
                                    throw new Refusal("no");
                                }));
        assertThat(both.<List<String>>inspect("ada", box -> box.range(LOG).values()))
                .containsExactly("calls nested", "refuses own");
    }

    @Test
    void whatMakesNoSenseIsRefusedWhereItIsDeclared() {
        List<ThrowingCallable> declarations =
                List.of(
                        () -> RetryPolicy.backoff(Duration.ZERO, HOUR),
                        () -> RetryPolicy.backoff(HOUR, Duration.ofMinutes(1)),
                        () -> RetryPolicy.backoff(HOUR, ChronoUnit.FOREVER.getDuration()),
                        () -> RetryPolicy.DEFAULT.withAttempts(0),
                        () -> Tasks.of().withRetry(Job.class, RetryPolicy.DEFAULT),
                        () -> Tasks.of().withFairness(Job.class, Job::text),
                        () -> new RetryLater("", HOUR.negated()),
                        () -> new RetryLater("", Instant.MAX));
        declarations.forEach(
                one -> assertThatThrownBy(one).isInstanceOf(IllegalArgumentException.class));

        List<Function<EntityHandle<Long>, Object>> calls =
                List.of(
                        box -> box.start(new Job(""), HOUR.negated()),
                        box -> box.start(new Job(""), ChronoUnit.FOREVER.getDuration()),
                        box ->
                                box.send(
                                        type,
                                        "bob",
                                        new Note(""),
                                        Instant.ofEpochSecond(box.time().toEpochMilli())),
                        box -> box.enqueue("", new Job("")));
        calls.forEach(one ->
                assertThatThrownBy(() -> run(one))
                        .hasCauseInstanceOf(IllegalArgumentException.class));
        assertThat(boxes.delayed()).isEmpty();
    }
}
