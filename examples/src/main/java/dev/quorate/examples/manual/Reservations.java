package dev.quorate.examples.manual;

import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.Watch;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceChange;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Since;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;

/// Seats that are reserved for a limited time: types in a state, versions, and watches.
public final class Reservations
        implements ServiceState<
                Reservations.Request,
                Void,
                Optional<Reservations.Hold>,
                SequencedMap<String, Reservations.Hold>> {
    static final Service<Request, Void, Optional<Hold>> SERVICE =
            Json.service("seats", Reservations::new);

    sealed interface Request {}

    record Reserve(String guest, @Since(2) int extraMinutes) implements Request {}

    @Since(2)
    record Cancel() implements Request {}

    record Hold(String guest, Instant until) {}

    private final SequencedMap<String, Hold> holds = new LinkedHashMap<>();

    private Reservations() {}

    @Override
    public Optional<Hold> apply(ServiceCommand<Request> request) {
        Instant now = Instant.EPOCH.plus(request.stampMicros(), ChronoUnit.MICROS);
        switch (request.command()) {
            case Reserve(String guest, int extra) ->
                    holds.putIfAbsent(
                            request.key(),
                            new Hold(guest, now.plus(Duration.ofMinutes(10L + extra))));
            case Cancel() -> holds.remove(request.key());
        }
        return Optional.ofNullable(holds.get(request.key()));
    }

    @Override
    public Optional<Hold> query(String seat, Void unused) {
        return Optional.ofNullable(holds.get(seat));
    }

    @Override
    public SequencedMap<String, Hold> save() {
        return holds;
    }

    @Override
    public void load(SequencedMap<String, Hold> saved) {
        holds.putAll(saved);
    }

    @Override
    public long wakeAtMicros() {
        return holds.values().stream()
                .mapToLong(Reservations::endMicros)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public List<String> keysDue(long stampMicros) {
        return holds.entrySet().stream()
                .filter(seat -> endMicros(seat.getValue()) <= stampMicros)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public void wake(long stampMicros) {
        keysDue(stampMicros).forEach(holds::remove);
    }

    private static long endMicros(Hold hold) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, hold.until());
    }

    /// Shows the holder of a seat, now and after each change.
    @SuppressWarnings("NullAway") // the only value of Void is null
    static Watch display(Quorate node, String seat, Consumer<Optional<Hold>> show) {
        var seats = node.service(SERVICE);
        var reading = seats.readWithIndex(seat, null);
        show.accept(reading.answer());
        return seats.watchEvents(
                seat,
                reading.position(),
                event ->
                        show.accept(
                                event instanceof ServiceChange<Request, Optional<Hold>> change
                                        ? change.answer()
                                        : seats.read(seat)));
    }
}
