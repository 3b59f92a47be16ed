package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.keyspace.TimerIndex.Timer;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Gives a leader the timers that are due, in turns (rule G1). A type keeps its turn for a time
/// slice, and its slots take turns at each timer. Those of one type in one slot come in their
/// order, once in each round. Memory holds only where each backlog begins and ends. One lane owns
/// it.
public final class DueTimers {
    /// Rows that one call of [#collect] reads.
    private static final int COLLECTED_MAX = 512;

    private final TimerIndex index;
    private final IntPredicate isFree;
    private final Map<Place, Backlog> backlogs = new LinkedHashMap<>();

    /// The backlogs that may have further timers for this round. The first type has the turn.
    private final SequencedMap<String, ArrayDeque<Backlog>> turns = new LinkedHashMap<>();

    /// The others.
    private final Set<Backlog> resting = new LinkedHashSet<>();

    private @Nullable String servedType;
    private long round;

    /// A timer that is due.
    ///
    /// @param previous the one before it in its backlog and round; null for none
    /// @param waitedMicros for how long this replica could have run it
    public record Due(EntityName name, @Nullable EntityName previous, long waitedMicros) {}

    private record Place(String type, int slot) {}

    /// The due timers of a type in a slot. Its bounds need not be stored any more.
    private static final class Backlog {
        final Place place;
        final long sinceMicros;
        Timer first;
        Timer last;

        /// The last one that was given, and in which round.
        @Nullable Timer given;

        long round;

        Backlog(Place place, Timer timer, long sinceMicros) {
            this.place = place;
            this.sinceMicros = sinceMicros;
            first = timer;
            last = timer;
        }
    }

    /// @param index loses the timers that are collected
    DueTimers(TimerIndex index, IntPredicate isFree) {
        this.index = index;
        this.isFree = isFree;
    }

    /// A time before which no timer of the free slots is due, or one that has passed.
    long firstMicros() {
        for (Backlog backlog : backlogs.values()) {
            if (isFree.test(backlog.place.slot())) {
                return backlog.first.micros();
            }
        }
        return index.firstMicros(isFree);
    }

    /// All timers that are still stored will be given again.
    public void beginRound() {
        round++;
        resting.forEach(this::enqueue);
        resting.clear();
    }

    /// Looks at some timers that have become due.
    ///
    /// @return false if it has seen all, as [#next] requires
    public boolean collect(long micros) {
        return index.passDue(micros, isFree, COLLECTED_MAX, timer -> add(timer, micros));
    }

    private void add(Timer timer, long micros) {
        Place place = new Place(typeOf(timer), timer.slot());
        Backlog known = backlogs.get(place);
        if (known == null) {
            Backlog created = new Backlog(place, timer, micros);
            backlogs.put(place, created);
            enqueue(created);
            return;
        }
        known.first = timer.compareTo(known.first) < 0 ? timer : known.first;
        known.last = timer.compareTo(known.last) > 0 ? timer : known.last;
        if (known.given != null && timer.compareTo(known.given) <= 0) {
            known.given = null; // later ones must not overtake it (rule M4)
        }
        if (resting.remove(known)) {
            enqueue(known);
        }
    }

    private static String typeOf(Timer timer) {
        return EntityName.decode(timer.name()).type();
    }

    private void enqueue(Backlog backlog) {
        turns.computeIfAbsent(backlog.place.type(), _ -> new ArrayDeque<>()).add(backlog);
    }

    /// Whether the round has no further turn.
    public boolean isRoundOver() {
        return turns.isEmpty();
    }

    /// Gives the next backlog its turn, in a round that is not over.
    ///
    /// @return null if it has no timer that can run now
    public @Nullable Due next(long micros) {
        ArrayDeque<Backlog> ofType = turns.firstEntry().getValue();
        Backlog backlog = ofType.remove();
        servedType = backlog.place.type();
        Timer previous = backlog.round == round ? backlog.given : null;
        boolean mayRun = isFree.test(backlog.place.slot());
        Timer timer = mayRun ? nextOf(backlog, previous) : null;
        if (timer != null) {
            backlog.first = previous == null ? timer : backlog.first;
            backlog.given = timer;
            backlog.round = round;
        }
        if (timer != null && !timer.equals(backlog.last)) {
            ofType.add(backlog);
        } else if (timer == null && mayRun && previous == null) {
            backlogs.remove(backlog.place);
        } else {
            resting.add(backlog);
        }
        if (ofType.isEmpty()) {
            turns.pollFirstEntry();
        }
        return timer == null
                ? null
                : new Due(
                        EntityName.decode(timer.name()),
                        previous == null ? null : EntityName.decode(previous.name()),
                        micros - Math.max(timer.micros(), backlog.sinceMicros));
    }

    private @Nullable Timer nextOf(Backlog backlog, @Nullable Timer previous) {
        return index.find(
                previous == null ? backlog.first : previous,
                /* isAfter= */ previous != null,
                backlog.last,
                timer -> typeOf(timer).equals(backlog.place.type()));
    }

    /// Puts the type that has used the last time slice behind all others.
    public void endTurn() {
        ArrayDeque<Backlog> rest = servedType == null ? null : turns.get(servedType);
        if (rest != null) {
            turns.putLast(rest.getFirst().place.type(), rest);
        }
        servedType = null;
    }
}
