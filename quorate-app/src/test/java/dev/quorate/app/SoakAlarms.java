package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.client.QuorateClient;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Schedules delayed tasks, and cancels some. A task runs if and only if it was not cancelled, and
/// its result is applied once, after its time.
final class SoakAlarms {
    record Alarm(boolean isCancelled, int rings, boolean wasEarly) {}

    record Schedule(Duration delay) implements Write<Alarm> {}

    record Cancel() implements Write<Alarm> {}

    record AwaitRing() implements Read<Alarm> {}

    private static final int DELAY_MILLIS_MAX = 20_000;
    private static final String DISTANT = "distant";

    private final SoakCalls calls;
    private final SoakPayments receiver;
    private final Random random;
    private final Set<String> cancelled = new HashSet<>();
    private int count;

    SoakAlarms(SoakCalls calls, SoakPayments receiver, long seed) {
        this.calls = calls;
        this.receiver = receiver;
        random = new Random(seed);
    }

    void step(QuorateClient client) {
        schedule(client, keyOf(count++), Duration.ofMillis(random.nextInt(DELAY_MILLIS_MAX)));
        // often at about its time
        String recent = keyOf(Math.max(0, count - 1 - random.nextInt(10)));
        if (random.nextBoolean() && cancel(client, recent)) {
            cancelled.add(recent);
        }
    }

    private static String keyOf(int number) {
        return "alarm" + number;
    }

    private void schedule(QuorateClient client, String key, Duration delay) {
        calls.call(() -> client.entity("alarm", key).once("schedule").ask(new Schedule(delay)));
    }

    private boolean cancel(QuorateClient client, String key) {
        return calls.call(() -> client.entity("alarm", key).ask(new Cancel())).isCancelled();
    }

    /// Schedules a task that is not due before the soak ends.
    void scheduleDistant(QuorateClient client) {
        schedule(client, DISTANT, Duration.ofDays(30));
    }

    /// Requires that this task still waits, and cancels it.
    void cancelDistant(QuorateClient client) {
        assertThat(cancel(client, DISTANT)).as("the distant task still waits").isTrue();
    }

    void verify(QuorateClient client) {
        IntStream.range(0, count)
                .mapToObj(SoakAlarms::keyOf)
                .gather(
                        Gatherers.mapConcurrent(
                                32,
                                key ->
                                        Map.entry(
                                                key,
                                                calls.call(() ->
                                                        client.entity("alarm", key)
                                                                .ask(new AwaitRing())))))
                .forEach(found -> {
                    boolean isCancelled = cancelled.contains(found.getKey());
                    assertThat(found.getValue())
                            .as(found.getKey())
                            .isEqualTo(new Alarm(isCancelled, isCancelled ? 0 : 1, false));
                    assertThat(receiver.eventsOf(found.getKey()))
                            .as("the runs of %s", found.getKey())
                            .hasSize(isCancelled ? 0 : 1);
                });
        SoakRun.print("%d delayed tasks, %d cancelled".formatted(count, cancelled.size()));
    }
}
