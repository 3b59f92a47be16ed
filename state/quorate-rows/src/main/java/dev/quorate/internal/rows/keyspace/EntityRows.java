package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.entity.EntitySize;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The entities of a [Keyspace]: their heads and elements, and the timers and sizes that follow
/// from the heads. These are rows of other kinds than keys, so no Redis command reaches them (rule
/// K7). Not thread-safe, except for [#sizes].
public final class EntityRows {
    private final Keyspace keys;
    private final Rows rows;
    private final RowSource stored;
    private final Map<String, EntitySize> sizes = new ConcurrentHashMap<>();
    private final Set<String> resized = new HashSet<>();
    private final TimerIndex timers;
    private final DueTimers dueTimers;
    private final OutboxIndex outbox;
    private final WritableShards writable;
    private final SlotRevisions revisions;

    EntityRows(
            Keyspace keys, Rows rows, RowSource stored, List<Remembered> kept, OutboxIndex outbox) {
        this.outbox = outbox;
        this.keys = keys;
        this.rows = rows;
        this.stored = stored;

        timers = new TimerIndex(stored, rows.timers());
        dueTimers = new DueTimers(timers, this::isFree);
        writable = new WritableShards(kept);
        revisions = new SlotRevisions(keys, rows, stored);
        stored.scan(
                rows.size(""),
                rows.sizesEnd(),
                (row, value) -> {
                    BytesReader in = new BytesReader(value);
                    sizes.put(Rows.typeOfSize(row), new EntitySize(in.i64(), in.i64()));
                    return true;
                });
        outbox.load(sizes.keySet());
    }

    /// All rows, with the unwritten changes.
    public RowSource source() {
        return stored;
    }

    /// The marker and the revisions of the slots.
    public SlotRevisions revisions() {
        return revisions;
    }

    public EntityHead head(EntityName name) {
        return EntityHead.decode(stored.get(rows.entity(name)));
    }

    /// Replaces a head. A savepoint does not cover that, so it must follow the handler.
    public void replace(EntityName name, EntityHead old, EntityHead next) {
        replace(name, old, next, rows.entity(name), next.isAbsent() ? null : next.encode());
    }

    private void replace(
            EntityName name, EntityHead old, EntityHead next, Bytes row, @Nullable Bytes encoded) {
        if (old.isAbsent() && next.isAbsent()) {
            return;
        }
        keys.change(row, encoded);
        keys.changed(name, old, next);
        boolean hasAnotherTime = old.timerMicros() != next.timerMicros();
        TimerIndex index =
                name.isInOutbox() && !name.isDelayed()
                        ? outbox.changed(name, next, hasAnotherTime)
                        : timers;
        if (hasAnotherTime) {
            if (old.timerMicros() != Cell.NEVER) {
                keys.change(index.rowOf(timerOf(name, old)), null);
            }
            if (next.timerMicros() != Cell.NEVER) {
                TimerIndex.Timer timer = timerOf(name, next);
                keys.change(index.rowOf(timer), Bytes.EMPTY);
                index.added(timer);
            }
        }
        int count = (next.isAbsent() ? 0 : 1) - (old.isAbsent() ? 0 : 1);
        long bytes = next.bytes() - old.bytes() + (long) count * name.name().length();
        if (count != 0 || bytes != 0) {
            sizes.merge(name.type(), new EntitySize(count, bytes), EntitySize::plus);
            resized.add(name.type());
        }
    }

    private static TimerIndex.Timer timerOf(EntityName name, EntityHead head) {
        return new TimerIndex.Timer(
                OutboxIndex.partitionOf(name), head.timerMicros(), name.encode());
    }

    /// Stores a head that an effect, a move or a transaction brings; null removes it.
    void copy(Bytes row, @Nullable Bytes value, long entryMicros) {
        EntityName name = Rows.entityOf(row);
        EntityHead next = EntityHead.decode(value);
        replace(
                name,
                EntityHead.decode(stored.get(row)),
                next,
                row,
                next.isAbsent() ? null : value);
        revisions.changed(name.slot(), entryMicros);
    }

    /// Stores a head that an effect creates.
    public void create(Bytes row, Bytes value) {
        replace(Rows.entityOf(row), EntityHead.ABSENT, EntityHead.decode(value), row, value);
    }

    /// Stores an element; null removes it.
    public void putElement(Bytes row, @Nullable Bytes value) {
        keys.change(row, value);
    }

    /// Leaves all elements of a collection to the sweep.
    public void removeLater(int vshard, long stamp) {
        keys.removeLater(rows.remains(vshard, stamp, Bytes.EMPTY));
    }

    /// A log time before which no timer can fire, and no item of an outbox can be taken.
    public long firstTimerMicros() {
        return Math.max(
                Math.min(dueTimers.firstMicros(), outbox.firstMicros(this::isOpen)),
                writable.pausedUntilMicros());
    }

    public OutboxIndex outbox() {
        return outbox;
    }

    /// Takes the queues and tasks that are due, in vShards that the group may write (rule M2).
    public List<OutboxIndex.Ticket> takeDue(long micros) {
        return outbox.take(micros, this::isOpen);
    }

    private boolean isOpen(int slot) {
        return !writable.isClosed(slot);
    }

    /// The entity whose timer is the next to fire at this log time; null for none.
    public @Nullable EntityName due(long micros) {
        if (writable.hasMarks() || micros < writable.pausedUntilMicros()) {
            return null;
        }
        TimerIndex.Timer timer = timers.due(micros, this::isFree);
        return timer == null ? null : EntityName.decode(timer.name());
    }

    /// The due timers in slots that may be written. After its first use, [#due] is incomplete.
    public DueTimers dueTimers() {
        return dueTimers;
    }

    /// Whether a backup keeps all timers from firing at this log time.
    public boolean isPaused(long micros) {
        return micros < writable.pausedUntilMicros();
    }

    /// Whether no transaction holds the slot, and no move has closed it.
    public boolean isFree(int slot) {
        return !writable.isClosed(slot) && !keys.locks().isLocked(slot);
    }

    /// See [Keyspace#replaced].
    void replaced(List<Bytes> obsolete, @Nullable Bytes next) {
        long before = writable.changes();
        obsolete.forEach(name -> writable.follow(name, /* exists= */ false));
        if (next != null) {
            writable.follow(next, /* exists= */ true);
        }
        if (writable.changes() != before) {
            outbox.ownershipChanged();
        }
    }

    /// The stored entities by type, including those of moving vShards. Any thread.
    public Map<String, EntitySize> sizes() {
        return Collections.unmodifiableMap(sizes);
    }

    /// The number of heads.
    public long count() {
        return sizes.values().stream().mapToLong(EntitySize::count).sum();
    }

    /// Adds the changed sizes and revisions to a write.
    void write(WriteSet pending) {
        revisions.write(pending);
        for (String type : resized) {
            EntitySize size = Objects.requireNonNull(sizes.get(type));
            if (size.count() == 0) {
                sizes.remove(type);
                pending.remove(rows.size(type));
            } else {
                pending.put(
                        rows.size(type),
                        new BytesWriter().i64(size.count()).i64(size.bytes()).finish());
            }
        }
        resized.clear();
    }
}
