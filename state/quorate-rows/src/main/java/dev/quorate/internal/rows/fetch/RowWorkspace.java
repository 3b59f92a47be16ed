package dev.quorate.internal.rows.fetch;

import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.rows.engine.ScratchEngine;
import dev.quorate.internal.rows.keyspace.CollectionStamps;
import dev.quorate.internal.rows.keyspace.HeldKeys;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.transfer.RowWrites;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The private copy of rows on which one run of a transaction works. Rows are fetched when they are
/// read, and only changed ones are committed. Not thread-safe.
public final class RowWorkspace implements Workspace {

    private static final List<KeyChanges.Feed> FEEDS = List.of(KeyChanges.Feed.values());

    private record Report(int slot, KeyChanges.Feed feed, Change change) {}

    private final SlotAccess access;
    private final FetchedRows stored;
    private final Keyspace keys;
    private final ScratchEngine copy;
    private final KeyChanges changes = new KeyChanges();
    private final List<Report> reports = new ArrayList<>();
    private final Map<Integer, Integer> stampsByVShard = new HashMap<>();
    private int savedReports;
    private boolean hasUnsaved;
    private long stampMicros;
    private int usedStamps;

    /// @param held null if the run uses only entities
    public RowWorkspace(SlotAccess access, @Nullable HeldKeys held) {
        this.access = access;
        stored = new FetchedRows(access);
        copy = new ScratchEngine(stored);
        keys = new Keyspace(copy, FetchedRows.ROWS, changes, held);
    }

    /// The rows with the changes of the run.
    public Keyspace keys() {
        return keys;
    }

    /// The rows without them.
    public FetchedRows stored() {
        return stored;
    }

    /// The changes before the savepoint; empty values for removed rows.
    public Map<Bytes, Optional<Bytes>> saved() {
        return copy.changes();
    }

    /// Must be called after each write.
    ///
    /// @param home the slot whose group publishes its messages
    public void wrote(int home) {
        hasUnsaved = true;
        for (KeyChanges.Feed feed : FEEDS) {
            for (Change change : changes.take(feed)) {
                reports.add(
                        new Report(
                                feed == KeyChanges.Feed.MESSAGES
                                        ? home
                                        : KeySlot.of(change.key().toByteArray()),
                                feed,
                                change));
            }
        }
    }

    @Override
    public void savepoint() {
        if (hasUnsaved) {
            keys.write();
            hasUnsaved = false;
        }
        savedReports = reports.size();
    }

    @Override
    public void rollBack() {
        keys.undo();
        FEEDS.forEach(changes::take);
        reports.subList(savedReports, reports.size()).clear();
    }

    @Override
    public List<SlotBytes> writes() {
        savepoint();
        List<SlotBytes> commands = new ArrayList<>();
        Map<Integer, RowWrites> bySlot = new LinkedHashMap<>();
        Function<Integer, RowWrites> begin =
                slot -> new RowWrites(slot, command -> commands.add(new SlotBytes(slot, command)));
        for (Report report : reports) {
            bySlot.computeIfAbsent(report.slot(), begin).report(report.feed(), report.change());
        }
        copy.changes()
                .forEach((row, value) -> {
                    if (Rows.shardOf(row) >= 0) {
                        add(
                                row,
                                value.orElse(null),
                                bySlot.computeIfAbsent(stored.slotOf(row), begin));
                    }
                });
        bySlot.values().forEach(RowWrites::flush);
        return commands;
    }

    private void add(Bytes row, @Nullable Bytes value, RowWrites out) {
        if (value != null && Rows.isDataRow(row) && keys.keepsVersion(Rows.keyOfData(row))) {
            out.unnoticedRow(row, value);
        } else {
            out.row(row, value);
        }
    }

    /// The first of some consecutive stamps for a new collection.
    public long newStamps(int slot, int count) {
        long stamp = access.holdsKeys() ? stampsOfGrant(slot, count) : stampsOfSlot(slot, count);
        stored.addCollection(slot, stamp, count, /* isStored= */ false);
        return stamp;
    }

    /// Others may use the slot at the same time, but not the entry that has locked the keys (rule
    /// L6).
    private long stampsOfGrant(int slot, int count) {
        int used = stampsByVShard.merge(slot / KeySlot.PER_VSHARD, count, Integer::sum);
        if (used > CollectionStamps.PER_ENTRY) {
            access.lock(SlotSet.of(slot)); // discards the run
        }
        return CollectionStamps.of(access.stampOf(slot), used - count);
    }

    /// The time lies between the slot's lock and its release, so no other transaction has it for
    /// this slot.
    private long stampsOfSlot(int slot, int count) {

        if (stampMicros <= access.stampOf(slot) || usedStamps + count > CollectionStamps.PER_SLOT) {
            stampMicros = access.nextMicros();
            usedStamps = 0;
        }
        long stamp = CollectionStamps.ofSlot(slot, stampMicros, usedStamps);
        usedStamps += count;
        return stamp;
    }
}
