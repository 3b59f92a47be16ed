package dev.quorate.internal.rows.transfer;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.TransactionStep;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backup.TickMarker;
import dev.quorate.internal.rows.keyspace.ObservedRows;
import dev.quorate.internal.rows.keyspace.RowObserver;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Gives the rows that a group writes their log times, and keeps them in memory for a
/// [LogRecording]. One lane owns it.
///
/// A vShard is recorded only by the group that owns it: its removal after a hand-over and its
/// arrival change no key.
///
/// The writes of a transaction have its time in all groups (rule R33), so times ascend only for
/// each row.
public final class ChangeRecording implements RowObserver {
    /// Memory of a recorded row beside its bytes.
    private static final int ROW_BYTES = 128;

    private final ArrayDeque<RowChange> rows = new ArrayDeque<>();

    /// vShards of other groups, as far as they have or had rows here.
    private final Set<Integer> elsewhere = new TreeSet<>();

    private long bytes;

    /// Rows that transactions have written ahead, by slot. They join the others when the lock ends,
    /// so no moment has rows that neither a key nor the sweep refers to.
    private final Map<Integer, List<RowChange>> ahead = new TreeMap<>();

    /// The slots whose rows the owner has taken from `ahead`.
    private final Set<Integer> takenAhead = new TreeSet<>();

    private final List<Release> releases = new ArrayList<>();

    /// The rows that the owner has taken from a slot join the others.
    ///
    /// @param position how many of the other rows precede them
    /// @param micros their time
    record Release(int position, int slot, long micros) {}

    /// The changes since the last [#take].
    ///
    /// @param ahead those that were written ahead after all releases, by slot
    record Taken(
            List<RowChange> rows, List<Release> releases, Map<Integer, List<RowChange>> ahead) {}

    // of the present entry
    private long stampMicros;
    private boolean releasesKeys;
    private @Nullable Writing writing;

    /// The writes of a transaction's step.
    ///
    /// @param swept rows that the entry has changed before, which keep its own time
    private record Writing(long micros, Collection<RowChange> into, Set<Bytes> swept) {}

    /// The owner has rows that were written ahead in these slots, from an earlier process.
    void resumeAhead(Set<Integer> slots) {
        takenAhead.addAll(slots);
    }

    /// Removes and returns all changes, so that no transaction stays in memory.
    Taken take() {
        ahead.values().removeIf(List::isEmpty);
        Taken taken = new Taken(List.copyOf(rows), List.copyOf(releases), new TreeMap<>(ahead));
        takenAhead.addAll(ahead.keySet());
        rows.clear();
        releases.clear();
        ahead.clear();
        bytes = 0;
        return taken;
    }

    boolean hasRows() {
        return !rows.isEmpty() || !releases.isEmpty();
    }

    void mark(TickMarker marker) {
        rows.add(marker.asChange());
    }

    /// Approximate size of the changes since [#take].
    long bytes() {
        return bytes;
    }

    /// No later entry can give this time, or an earlier one, to a row (rule R33).
    static long closedMicros(ObservedRows keys) {
        return Math.min(keys.status().stampMicros(), keys.oldestLockMicros() - 1);
    }

    /// @param kept results that the group keeps; those of moves say what it owns
    ChangeRecording(List<Remembered> kept) {
        kept.forEach(result -> owner(result.name()));
    }

    /// The following rows are written by this command.
    public void next(Command command) {
        releasesKeys = command.forget().stream().anyMatch(LockRows::isGrantOnKeys);
        stampMicros = command.stampMicros();
        writing = null;
        owner(command.rememberAs());
    }

    /// The rest of the command is a step of a transaction.
    ///
    /// @param swept rows that the command has changed so far, and not written yet
    public void transacting(
            TransactionStep step, Set<Bytes> swept, Function<Bytes, SlotSet> slotsOf) {
        long micros = step.timeMicros();
        for (int slot : List.copyOf(takenAhead)) {
            if (step.unlocked().contains(slot)) {
                takenAhead.remove(slot);
                releases.add(new Release(rows.size(), slot, micros));
            }
        }
        for (int slot : List.copyOf(ahead.keySet())) {
            if (step.unlocked().contains(slot)) {
                Objects.requireNonNull(ahead.remove(slot)).forEach(row -> rows.add(row.at(micros)));
            }
        }
        boolean isAhead = !releasesKeys && step.unlocked().isEmpty() && !step.writes().isEmpty();
        SlotSet staged = isAhead ? slotsOf.apply(step.writes().getFirst()) : SlotSet.NONE;
        writing =
                new Writing(
                        micros,
                        staged.isEmpty()
                                ? rows
                                : ahead.computeIfAbsent(staged.first(), _ -> new ArrayList<>()),
                        swept);
    }

    private void owner(@Nullable Bytes name) {
        if (name == null || !ShardRow.isOne(name)) {
            return;
        }
        ShardRow row = ShardRow.of(name);
        switch (row.state()) {
            case OWNED, FROZEN -> elsewhere.remove(row.vshard().value());
            case AWAY, RECEIVING -> elsewhere.add(row.vshard().value());
            case PAUSED, UNCHANGED -> {}
        }
    }

    @Override
    public void changed(Bytes row, Optional<Bytes> value) {
        int vshard = Rows.shardOf(row);
        if (vshard < 0 || elsewhere.contains(vshard)) {
            return;
        }
        RowChange change = new RowChange(stampMicros, Rows.suffix(row), value.orElse(null));
        if (writing == null || writing.swept().contains(row)) {
            rows.add(change);
        } else {
            writing.into().add(change.at(writing.micros()));
        }
        bytes += ROW_BYTES + change.bytes();
    }
}
