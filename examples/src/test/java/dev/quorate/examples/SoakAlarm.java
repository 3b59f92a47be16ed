package dev.quorate.examples;

import dev.quorate.api.NotYet;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import java.time.Duration;
import java.time.Instant;

/// An entity of the [SoakShop] with one delayed task, which can be cancelled.
final class SoakAlarm {
    /// @param task its id
    /// @param rings how often its result was applied
    record Alarm(String task, Instant due, boolean isCancelled, int rings, boolean wasEarly) {}

    record Schedule(Duration delay) implements Write<Alarm> {}

    record Cancel() implements Write<Alarm> {}

    record AwaitRing() implements Read<Alarm> {}

    record Rung() implements Write<Alarm> {}

    record Ring() {}

    static final Entity<Alarm> ALARM =
            Entity.of("alarm", new Alarm("", Instant.EPOCH, false, 0, false))
                    .onWrite(
                            Schedule.class,
                            (alarm, schedule) ->
                                    alarm.set(
                                            new Alarm(
                                                    alarm.start(new Ring(), schedule.delay()),
                                                    alarm.time().plus(schedule.delay()),
                                                    false,
                                                    0,
                                                    false)))
                    .onWrite(
                            Cancel.class,
                            (alarm, _) -> {
                                Alarm old = alarm.get();
                                return alarm.set(
                                        new Alarm(
                                                old.task(),
                                                old.due(),
                                                old.isCancelled() || alarm.cancel(old.task()),
                                                old.rings(),
                                                old.wasEarly()));
                            })
                    .onWrite(
                            Rung.class,
                            (alarm, _) -> {
                                Alarm old = alarm.get();
                                return alarm.set(
                                        new Alarm(
                                                old.task(),
                                                old.due(),
                                                old.isCancelled(),
                                                old.rings() + 1,
                                                alarm.time().isBefore(old.due())));
                            })
                    .onRead(
                            AwaitRing.class,
                            (alarm, _) -> {
                                if (!alarm.get().isCancelled() && alarm.get().rings() == 0) {
                                    throw new NotYet();
                                }
                                return alarm.get();
                            });

    private SoakAlarm() {}

    static Tasks tasks(Shop.Webhooks webhooks) {
        return Tasks.of()
                .on(
                        Ring.class,
                        (task, _) -> {
                            webhooks.post(task.key(), "RING");
                            return new Rung();
                        });
    }
}
