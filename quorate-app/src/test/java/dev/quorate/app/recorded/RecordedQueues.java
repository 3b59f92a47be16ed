package dev.quorate.app.recorded;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.entity.Tasks;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/// A compact cluster with values of many types, and with queued and delayed tasks; from cluster
/// version 7 on.
final class RecordedQueues implements RecordedProgram {
    enum Stage {
        NEW,
        PAID
    }

    record Sku(String code, int size) {}

    sealed interface Payment {}

    record Card(String last) implements Payment {}

    record Cash(long cents) implements Payment {}

    record Parcel(
            @JsonProperty("old") String name,
            Stage stage,
            Optional<LocalDate> day,
            Duration pause,
            OffsetDateTime at,
            UUID id,
            double share,
            Map<Sku, Integer> items,
            List<Payment> payments) {}

    record Send(Parcel parcel) implements Write<Parcel> {}

    record Step(long number) {}

    record Stepped(long number) implements Write<Boolean> {}

    record Get() implements Read<Parcel> {}

    record Steps() implements Read<List<Long>> {}

    private static final Sorted<Long, Long> STEPS = Sorted.of("steps", Long.class, Long.class);
    private static final Entity<Parcel> PARCEL =
            Entity.of("parcel", parcel(0))
                    .with(STEPS)
                    .onWrite(
                            Send.class,
                            (e, send) -> {
                                e.start(new Step(0), Duration.ofMinutes(3));
                                for (long n = 1; n <= 3; n++) {
                                    e.enqueue("steps", new Step(n));
                                }
                                return e.set(send.parcel());
                            })
                    .onWrite(
                            Stepped.class,
                            (e, step) -> {
                                e.put(STEPS, e.size(STEPS), step.number());
                                return true;
                            })
                    .onRead(Get.class, (e, _) -> e.get())
                    .onRead(Steps.class, (e, _) -> e.range(STEPS).values());

    private static Parcel parcel(int i) {
        return new Parcel(
                "Zürich 東京 " + i,
                i % 2 == 0 ? Stage.NEW : Stage.PAID,
                i % 2 == 0 ? Optional.empty() : Optional.of(LocalDate.of(2027, 1, 1 + i)),
                Duration.ofNanos(1_000_000_001L * i),
                OffsetDateTime.of(2027, 1, 8, 12, 0, i, 123_456_789, ZoneOffset.ofHours(9)),
                new UUID(i, i),
                0.1 * i,
                Map.of(new Sku("A", i), 2),
                List.of(new Card("4111"), new Cash(Long.MAX_VALUE)));
    }

    /// The builder founds the cluster.
    @Override
    public void found(Path directory) {}

    @Override
    public Quorate start(Path directory) {
        Quorate node =
                Quorate.builder(directory)
                        .setting("journal.segment", "8MiB")
                        .machines(Entities.of(PARCEL))
                        .start();
        node.register(
                Tasks.of()
                        .on(
                                Step.class,
                                (_, step) -> {
                                    RecordedOutbox.failWhileRecording();
                                    return new Stepped(step.number());
                                }));
        return node;
    }

    @Override
    public void write(Quorate node, int i) {
        node.entity(PARCEL, "k" + i).ask(new Send(parcel(i + 1)));
    }

    @Override
    public List<String> read(Quorate node) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> node.entity(PARCEL, "k" + i).ask(new Get()).toString())
                .toList();
    }

    @Override
    public List<String> unfinished(Quorate node) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> node.entity(PARCEL, "k" + i).ask(new Steps()))
                .filter(steps -> steps.size() != 4 || !queued(steps).equals(List.of(1L, 2L, 3L)))
                .map(List::toString)
                .toList();
    }

    /// Without the delayed step, which may end at any place.
    private static List<Long> queued(List<Long> steps) {
        return steps.stream().filter(step -> step != 0).toList();
    }

    @Override
    public boolean hasArchive() {
        return true;
    }

    @Override
    public boolean hasTwoGroups() {
        return false;
    }
}
