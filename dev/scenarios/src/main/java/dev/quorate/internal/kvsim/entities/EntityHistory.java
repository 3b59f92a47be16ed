package dev.quorate.internal.kvsim.entities;

import dev.quorate.internal.kvsim.entities.ScriptedEntity.Run;
import dev.quorate.internal.kvsim.entities.ScriptedEntity.Seen;
import dev.quorate.internal.sim.SimCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What clients have seen of one entity. The times of its writes give their order, in which an
/// [EntityModel] must give the same replies.
final class EntityHistory {
    private final SimCluster cluster;
    private final String key;
    private final TreeMap<Long, Executed> writes = new TreeMap<>();
    private final List<Executed> refusals = new ArrayList<>();
    private final List<Observed> reads = new ArrayList<>();
    private final Map<Long, Long> firings = new HashMap<>();

    /// By the time of an effect, that of its entry. Before the marker they are equal.
    private final Map<Long, Long> entryMicros = new HashMap<>();

    /// The times of the writes that a recovery may have lost.
    private final TreeSet<Long> doubtful = new TreeSet<>();

    /// A recovery may commit entries of a deposed leader, which no client has seen.
    private final TreeMap<Long, Executed> replayed = new TreeMap<>();

    /// @param isAlone whether it was no part of a transaction, which commits after its time
    private record Executed(Run run, Seen seen, boolean isAlone) {}

    private record Observed(Seen seen, long acknowledgedMicros) {}

    EntityHistory(SimCluster cluster, String key) {
        this.cluster = cluster;
        this.key = key;
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw cluster.unsafe("entity " + key + ": " + otherwise.get());
        }
    }

    void written(Run run, Seen seen, boolean isAlone) {
        require(
                writes.put(seen.micros(), new Executed(run, seen, isAlone)) == null,
                () -> "two writes have the time " + seen.micros());
    }

    void refused(Run run, Seen seen) {
        refusals.add(new Executed(run, seen, /* isAlone= */ true));
    }

    /// An effect of this entity's slot was applied.
    void committed(long micros, long stampMicros) {
        entryMicros.put(micros, stampMicros);
    }

    private long committedMicros(long micros) {
        return entryMicros.getOrDefault(micros, micros);
    }

    long lastWriteMicros() {
        return writes.isEmpty() ? 0 : writes.lastKey();
    }

    /// @param acknowledgedMicros [#lastWriteMicros] when the read began
    void read(Seen seen, long acknowledgedMicros) {
        require(seen.micros() >= acknowledgedMicros, () -> "a read misses an acknowledged write");
        reads.add(new Observed(seen, acknowledgedMicros));
    }

    /// A replica fires a timer. Replicas and replays must agree on the entry.
    void fired(long dueMicros, long micros) {
        firings.merge(dueMicros, micros, (first, next) -> first.equals(next) ? first : 0);
    }

    /// A recovery executes an entry of a survivor's log.
    void replayed(Run run, Seen seen) {
        replayed.put(seen.micros(), new Executed(run, seen, /* isAlone= */ true));
    }

    /// A recovery promises only what happened up to a time. A timer whose firing is lost fires
    /// again.
    void recovered(long certainMicros) {
        writes.keySet().stream()
                .filter(time -> committedMicros(time) > certainMicros)
                .forEach(doubtful::add);
        // a script that misuses its handle has the time 0
        replayed.keySet().removeIf(time -> committedMicros(time) <= certainMicros);
        refusals.removeIf(one -> committedMicros(one.seen().micros()) > certainMicros);
        reads.removeIf(one -> one.seen().micros() > certainMicros);
        firings.values().removeIf(micros -> committedMicros(micros) > certainMicros);
    }

    /// Finds what a recovery has kept: the first of the doubtful writes, and the first of those
    /// that it has replayed and no client has seen.
    ///
    /// @return the number of acknowledged writes that it has lost
    int resolveRecovery() {
        if (doubtful.isEmpty() && replayed.isEmpty()) {
            return 0;
        }
        replayed.keySet().removeAll(writes.keySet());
        for (int lost = 0; lost <= doubtful.size(); lost++) {
            for (int added = 0; added <= replayed.size(); added++) {
                TreeMap<Long, Executed> kept = new TreeMap<>(writes);
                doubtful.reversed().stream().limit(lost).forEach(kept::remove);
                replayed.values().stream()
                        .limit(added)
                        .forEach(one -> kept.put(one.seen().micros(), one));
                if (explains(kept)) {
                    writes.clear();
                    writes.putAll(kept);
                    return lost;
                }
            }
        }
        throw cluster.unsafe(
                "entity %s: no recovery that may lose %s and add %s explains %s"
                        .formatted(key, doubtful, replayed.values(), writes.values()));
    }

    /// Whether these writes give the replies of all writes and refusals.
    private boolean explains(NavigableMap<Long, Executed> kept) {
        return Stream.concat(kept.values().stream(), refusals.stream())
                .allMatch(one -> {
                    EntityModel model = new EntityModel();
                    kept.headMap(one.seen().micros())
                            .forEach((time, earlier) -> model.apply(earlier.run().steps(), time));
                    return one.seen().equals(model.apply(one.run().steps(), one.seen().micros()));
                });
    }

    /// The model after the writes up to a time.
    EntityModel until(long micros) {
        EntityModel model = new EntityModel();
        writes.headMap(micros, true)
                .forEach((time, write) ->
                        requireEqual(write, model.apply(write.run().steps(), time)));
        return model;
    }

    private void requireEqual(Executed write, Seen expected) {
        require(expected.equals(write.seen()), () -> write + ", but the model gives " + expected);
    }

    /// A read may precede a timer that is due.
    private boolean fits(Seen seen, long writtenMicros) {
        EntityModel model = until(writtenMicros);
        return seen.state().equals(model.state())
                || seen.state().equals(model.at(seen.micros()).state());
    }

    /// Checks all replies, and the state after all timers.
    void check(Seen last) {
        String expected = until(Long.MAX_VALUE).at(Long.MAX_VALUE).state();
        require(
                expected.equals(last.state()),
                () -> "it ends as " + last + " instead of " + expected);
        refusals.forEach(one ->
                requireEqual(
                        one,
                        until(one.seen().micros()).apply(one.run().steps(), one.seen().micros())));
        // a read gets the present time, which a write that is under way may precede
        reads.forEach(read ->
                checkMoment(read.seen(), read.seen().micros(), read.acknowledgedMicros(), 0));
        firings.forEach((due, micros) ->
                require(
                        micros >= due,
                        () -> "the timer for " + due + " has fired twice, or early"));
    }

    /// The events that a watch from the start gets: the reply of each write, and `timer`.
    List<Object> events() {
        List<Object> events = new ArrayList<>();
        EntityModel model = new EntityModel();
        LongConsumer timer =
                micros -> {
                    int before = model.timerEvents;
                    if (model.at(micros).timerEvents > before) {
                        events.add("timer");
                    }
                };
        writes.forEach((time, write) -> {
            timer.accept(time);
            events.add(model.apply(write.run().steps(), time));
        });
        timer.accept(Long.MAX_VALUE);
        return events;
    }

    /// Checks a restore of a moment. It may lack only transactions, and later entries.
    void checkRestored(Seen seen, long micros) {
        checkMoment(seen, micros, 0, micros);
    }

    /// @param appliedMicros log time up to which it has all writes outside of transactions
    private void checkMoment(Seen seen, long micros, long acknowledgedMicros, long appliedMicros) {
        for (Executed write : writes.headMap(micros, true).descendingMap().values()) {
            if (fits(seen, write.seen().micros())) {
                return;
            }
            require(
                    (!write.isAlone() || committedMicros(write.seen().micros()) > appliedMicros)
                            && write.seen().micros() > acknowledgedMicros,
                    () -> "at " + micros + " it is " + seen + ", but there was " + write);
        }
        require(fits(seen, 0), () -> "at " + micros + " it is " + seen);
    }
}
