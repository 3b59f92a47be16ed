package dev.quorate.kv.transfer;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.TransactionStep;
import dev.quorate.backup.RowChange;
import dev.quorate.backup.TickMarker;
import dev.quorate.kv.keyspace.HeldLocks;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.RowObserver;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.read.ExportRequest;
import dev.quorate.shard.ShardRow;
import dev.quorate.transaction.LockRows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Gives the rows that a group writes their log times, and keeps them in memory: for a
/// [LogRecording], or before cluster version 4 until the archive has read them. One lane owns it.
///
/// A vShard is recorded only by the group that owns it: its removal after a hand-over and its
/// arrival change no key.
///
/// The writes of a transaction have its time in all groups (rule R33), so times ascend only for
/// each row.
public final class ChangeRecording implements RowObserver {
    /// Memory of a recorded row beside its bytes.
    private static final int ROW_BYTES = 128;

    private final long number;
    private final long bytesMax;
    private final AtomicLong total;
    private final ArrayDeque<RowChange> rows = new ArrayDeque<>();

    /// vShards of other groups, as far as they have or had rows here.
    private final Set<Integer> elsewhere = new TreeSet<>();

    private boolean hasReceived;
    private long first;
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

    // The present entry: its time, the earliest that it or a later one can give to a row, and the
    // number of its rows.
    private long stampMicros;
    private long openMicros;
    private int entryRows;
    private boolean releasesKeys;
    private @Nullable Writing writing;

    /// The writes of a transaction's step.
    ///
    /// @param swept rows that the entry has changed before, which keep its own time
    private record Writing(long micros, Collection<RowChange> into, Set<Bytes> swept) {}

    /// Log time from which on changes are missing, because there was no room.
    private long missedMicros = Long.MAX_VALUE;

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
    static long closedMicros(Keyspace keys) {
        return Math.min(keys.status().stampMicros(), keys.locks().oldestMicros() - 1);
    }

    /// @param bytesMax memory of all recordings; this one ends if it would need more
    /// @param total memory that they have now
    /// @param kept results that the group keeps; those of moves say what it owns
    ChangeRecording(long number, long bytesMax, AtomicLong total, List<Remembered> kept) {
        this.number = number;
        this.bytesMax = bytesMax;
        this.total = total;
        kept.forEach(result -> owner(result.name()));
    }

    long number() {
        return number;
    }

    /// The following rows are written by this command.
    ///
    /// @param locks as they are before it
    public void next(Command command, HeldLocks locks) {
        releasesKeys = command.forget().stream().anyMatch(LockRows::isGrantOnKeys);
        stampMicros = command.stampMicros();
        openMicros = Math.min(stampMicros, locks.oldestMicros());
        entryRows = 0;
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
            case OWNED, FROZEN -> {
                elsewhere.remove(row.vshard().value());
                hasReceived = true;
            }
            case AWAY, RECEIVING -> elsewhere.add(row.vshard().value());
            case PAUSED, UNCHANGED -> {}
        }
    }

    @Override
    public void changed(Bytes row, Optional<Bytes> value) {
        int vshard = Rows.shardOf(row);
        if (vshard < 0 || missedMicros < Long.MAX_VALUE || elsewhere.contains(vshard)) {
            return;
        }
        RowChange change = new RowChange(stampMicros, Rows.suffix(row), value.orElse(null));
        int before = rows.size();
        if (writing == null || writing.swept().contains(row)) {
            rows.add(change);
        } else {
            writing.into().add(change.at(writing.micros()));
        }
        entryRows += rows.size() - before;
        boolean isFull = add(ROW_BYTES + change.bytes()) > bytesMax;
        if (isFull) {
            // the entry is missing as a whole, and so is each transaction that holds a lock now
            missedMicros = openMicros;
            for (; entryRows > 0; entryRows--) {
                add(-ROW_BYTES - rows.removeLast().bytes());
            }
        }
    }

    private long add(long count) {
        bytes += count;
        return total.addAndGet(count);
    }

    /// Drops all rows.
    void clear() {
        first += rows.size();
        rows.clear();
        ahead.clear();
        add(-bytes);
    }

    /// Rows in the order in which they were written. Drops those before them: the archive has them.
    ///
    /// @param from number of the first row
    ExportRequest.Changes read(long from, int pageBytes, Keyspace keys) {
        if (from < first || from > first + rows.size()) {
            return ExportRequest.Changes.UNKNOWN;
        }
        while (first < from) {
            add(-ROW_BYTES - rows.remove().bytes());
            first++;
        }
        BytesWriter out = new BytesWriter();
        long next = from;
        for (RowChange change : rows) {
            if (out.length() >= pageBytes) {
                break;
            }
            change.write(out);
            next++;
        }
        long appliedMicros = keys.status().stampMicros();

        return new ExportRequest.Changes(
                true,
                hasReceived,
                missedMicros,
                next,
                first + rows.size(),
                out.finish(),
                appliedMicros,
                closedMicros(keys));
    }
}
