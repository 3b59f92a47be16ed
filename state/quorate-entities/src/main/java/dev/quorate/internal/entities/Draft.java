package dev.quorate.internal.entities;

import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.rows.engine.RowMerge;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.CollectionStamps;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.internal.rows.transfer.RowWrites;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The private changes of one call or transaction on the leader, from which its effect is made.
/// Only the call's thread uses it.
final class Draft implements EntityStore {
    private final Rows rows;
    private final RowSource before;
    private final RowSource source;
    private final UsedSlots slots;
    private final long micros;
    private final @Nullable String growthRefusal;
    private final NavigableMap<Bytes, Optional<Bytes>> changes = new TreeMap<>(RowOrder.UNSIGNED);
    private final Map<Bytes, Bytes> readHeads = new HashMap<>(4);
    private final Set<Bytes> newHeads = new HashSet<>(4);
    private final List<Change> events = new ArrayList<>(1);
    private int stamps;
    private int messages;
    private long writtenBytes;

    /// Restores what earlier handlers of a transaction have changed; null if there were none.
    private @Nullable List<Runnable> undo;

    /// @param before the rows on which the call runs
    /// @param micros the call's log time
    Draft(
            Rows rows,
            RowSource before,
            UsedSlots slots,
            long micros,
            @Nullable String growthRefusal) {
        this.rows = rows;
        this.before = before;
        this.slots = slots;
        this.micros = micros;
        this.growthRefusal = growthRefusal;
        source = RowMerge.over(before, () -> changes);
    }

    UsedSlots slots() {
        return slots;
    }

    /// The changed rows; empty values for removed ones.
    Map<Bytes, Optional<Bytes>> changes() {
        return changes;
    }

    /// The log time for the next message of a transaction.
    long nextMicros() {
        return micros + messages++;
    }

    /// The size of all rows and events so far, with those that were replaced.
    long writtenBytes() {
        return writtenBytes;
    }

    /// Undoes all changes.
    void clear() {
        changes.clear();
        events.clear();
    }

    /// The effect. Its revision is the last log time that messages, or the stamps of new
    /// collections, have used.
    RowEffect effect(Bytes result) {
        List<RowEffect.Slot> used = slots.toList();
        int slot = used.getFirst().number();
        List<Bytes> commands = new ArrayList<>(1);
        RowWrites writes = new RowWrites(slot, commands::add);
        changes.forEach((row, value) -> {
            if (value.isPresent() && newHeads.contains(row)) {
                writes.newHead(row, value.get());
            } else {
                writes.changedRow(row, readHeads.get(row), value.orElse(null));
            }
        });
        events.forEach(event -> writes.report(KeyChanges.Feed.ENTITIES, event));
        writes.flush();
        long lastMicros =
                micros
                        + Math.max(
                                messages - 1, Math.max(0, stamps - 1) / CollectionStamps.PER_SLOT);
        return new RowEffect(new Revision(slot, lastMicros), used, result, commands);
    }

    @Override
    public RowSource source() {
        return source;
    }

    @Override
    public Rows rows() {
        return rows;
    }

    @Override
    public EntityHead head(EntityName name) {
        slots.read(name.slot());
        Bytes row = rows.entity(name);
        Optional<Bytes> change = changes.get(row);
        Bytes head = change == null ? before.get(row) : change.orElse(null);
        if (change == null && head != null && RowWrites.mayPatch(head)) {
            readHeads.put(row, head);
        }
        return EntityHead.decode(head);
    }

    @Override
    public void replace(EntityName name, EntityHead old, EntityHead next) {
        slots.write(name.slot());
        if (!old.isAbsent() || !next.isAbsent()) {
            Bytes row = rows.entity(name);
            if (old.isAbsent() && !changes.containsKey(row)) {
                newHeads.add(row);
            }
            putElement(row, next.isAbsent() ? null : next.encode());
        }
    }

    @Override
    public void putElement(Bytes row, @Nullable Bytes value) {
        Optional<Bytes> earlier = changes.put(row, Optional.ofNullable(value));
        writtenBytes += row.length() + (value == null ? 0 : value.length());
        if (undo != null) {
            undo.add(() -> changes.compute(row, (_, _) -> earlier));
        }
    }

    @Override
    public void removeLater(int vshard, long stamp) {
        putElement(rows.remains(vshard, stamp, Bytes.EMPTY), Bytes.EMPTY);
    }

    @Override
    public void report(EntityName name, Bytes event) {
        events.add(new Change(0, micros, name.name(), event));
        writtenBytes += event.length();
    }

    @Override
    public EntityResult atomically(Supplier<EntityResult> handler) {
        List<Runnable> steps = changes.isEmpty() ? null : new ArrayList<>();
        undo = steps;
        EntityResult result = handler.get();
        undo = null;
        if (!(result instanceof EntityResult.Value)) {
            if (steps == null) {
                changes.clear();
            } else {
                steps.reversed().forEach(Runnable::run);
            }
        }
        return result;
    }

    @Override
    public long newStamp(EntityName name, long callMicros) {
        int number = stamps++;
        // stamps are unique within a vShard, so they must name the entity's own slot (rule G5)
        return CollectionStamps.ofSlot(
                name.slot(),
                micros + number / CollectionStamps.PER_SLOT,
                number % CollectionStamps.PER_SLOT);
    }

    @Override
    public @Nullable String growthRefusal(EntityName name) {
        return growthRefusal;
    }
}
