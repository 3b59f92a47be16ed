package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.TransactionStep;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Keys of a group: the rows of the engine, overlaid with the changes of the batch that is being
/// applied.
///
/// Data rows, expiry rows, the number of keys and the applied position are written together, so
/// that they are always consistent (rule R3). Not thread-safe.
public final class Keyspace implements ObservedRows {
    private final Engine engine;
    private final Rows rows;
    private final Map<Bytes, Optional<Cell>> changed = new HashMap<>();
    private final KeyChanges changes;
    private final List<RowObserver> observers = new ArrayList<>();
    private final FieldChanges fields;
    private final ElementRows elements;
    private final Work work = new Work();
    private final CollectionStamps stamps = new CollectionStamps();
    private final ExpiryIndex expiries;
    private final ElementSweep remains;
    private final KeyVersions watched;
    private final KeptRows kept;
    private final @Nullable HeldKeys held;

    /// In the copy of a transaction: watched keys that only [#putUnnoticed] has changed.
    private final Set<Bytes> unnoticed = new HashSet<>();

    private WriteSet pending = new WriteSet();
    private Status status;
    private volatile EntityRows entities;
    private @Nullable KeyMarks marks;
    private Semantics semantics = Semantics.LATEST;
    private long lastWrite;
    private long writtenBytes;

    /// What an entry has last read from the engine, until the next write: most commands read their
    /// key again when they change it.
    private @Nullable StoredKey lastRead;

    private record StoredKey(Bytes key, Bytes row, @Nullable Cell cell) {}

    /// Why a data row changes.
    private enum Cause {
        /// A command: the change is reported, and elements that lose their key are swept.
        COMMAND,
        /// The key has another name now, which keeps the elements.
        RENAME,
        /// A move or a transaction, whose elements and reports come separately.
        COPY
    }

    /// Log time of the entry that is being applied; 0 between entries.
    private long entryMicros;

    private WriteState state = WriteState.COMPLETE;

    /// What the engine may do with the writes so far. It must never make a part of an entry durable
    /// (rule R3).
    ///
    /// ```text
    /// COMPLETE, PARTIAL ── write in an entry ──────► PARTIAL
    /// COMPLETE, PARTIAL ── write between entries ──► COMPLETE
    /// any               ── holdWrites ─────────────► HELD
    /// HELD              ── writeWith, undo ────────► COMPLETE
    /// ```
    private enum WriteState {
        /// They end with an entry, and may become durable.
        COMPLETE,
        /// They end in the middle of an entry, and wait for its end.
        PARTIAL,
        /// They wait for the rows of the archive's recording.
        HELD
    }

    /// Opens the keys in one generation of a group's rows.
    ///
    /// @param changes receives every change of a key
    public Keyspace(Engine engine, Rows rows, KeyChanges changes) {
        this(engine, rows, changes, null);
    }

    /// Opens the private copy of a transaction.
    ///
    /// @param held null for the keys of a group
    public Keyspace(Engine engine, Rows rows, KeyChanges changes, @Nullable HeldKeys held) {
        this.held = held;
        this.changes = changes;
        this.engine = engine;
        this.rows = rows;
        this.fields = new FieldChanges(engine);
        this.elements = new ElementRows(this, rows, fields, work);
        this.status = storedStatus();
        this.kept = new KeptRows(engine, rows, () -> pending);
        this.expiries = new ExpiryIndex(engine, rows);
        this.remains = new ElementSweep(engine, rows);
        this.watched = new KeyVersions(rows, fields, this::setRow);
        List<Remembered> results = kept.all();
        entities = new EntityRows(this, rows, fields, results, new OutboxIndex(fields, rows));
        if (held == null) {
            watched.load();
            expiries.load(results);
            remains.load(status.stampMicros());
        }
    }

    /// Begins an entry, which [#applied] ends. What is written in between becomes durable only with
    /// the rest of the entry (rule R3).
    public void beginEntry(long stampMicros) {
        entryMicros = stampMicros;
        remains.beginEntry(pending);
    }

    /// Whether a [#write] must follow before the engine can take the entry.
    public boolean isPartlyWritten() {
        return state == WriteState.PARTIAL;
    }

    /// Sets the rules for the next write or query.
    public void follow(Semantics rules) {
        semantics = rules;
    }

    /// The rules of the present entry or query.
    public Semantics semantics() {
        return semantics;
    }

    /// Counts what the present entry or query reads and writes.
    public Work work() {
        return work;
    }

    @Override
    public Status status() {
        return status;
    }

    /// Log time of the first expiry, or [Cell#NEVER]. Exact between batches.
    public long firstExpiryMicros() {
        return expiries.firstMicros();
    }

    /// Number of the engine's write that contained the last batch.
    public long lastWrite() {
        return lastWrite;
    }

    /// Total size of all writes, in bytes.
    public long writtenBytes() {
        return writtenBytes;
    }

    /// The value of a key, or null if there is none or it has expired by `micros`.
    public @Nullable Cell live(Bytes key, long micros) {
        Cell cell = stored(key);
        work.row(cell == null || cell.isCollection() ? 0 : cell.value().length());
        return cell != null && isLive(key, cell, micros) ? cell : null;
    }

    /// Whether [#live] finds a key. A transaction does not fetch its value for that.
    public boolean exists(Bytes key, long micros) {
        if (held == null) {
            return live(key, micros) != null;
        }
        Cell cell = header(key);
        work.row(0);
        return cell != null && isLive(key, cell, micros);
    }

    /// Null unless this is the copy of a transaction, which may use the keys of all slots.
    public @Nullable HeldKeys held() {
        return held;
    }

    /// Keeps the version of a key from the present entry on.
    public void watch(Bytes key) {
        watched.register(key, entryMicros);
    }

    /// Whether the version of a key is kept long enough for a `WATCH` at this time.
    public boolean isWatched(Bytes key, long micros) {
        return watched.isRegistered(key, micros);
    }

    /// A number that each change of a watched key replaces; 0 if it is not known.
    public long version(Bytes key) {
        if (held == null) {
            return watched.version(key);
        }
        return changed.containsKey(key) && !keepsVersion(key)
                ? KeyVersions.NONE
                : held.version(key);
    }

    /// Whether a key keeps its version, although this copy of a transaction has changed its row.
    public boolean keepsVersion(Bytes key) {
        return !unnoticed.isEmpty() && unnoticed.contains(key);
    }

    private void raiseVersion(Bytes key) {
        watched.changed(key, entryMicros);
        if (keepsVersion(key)) {
            unnoticed.remove(key);
        }
    }

    private boolean isLive(Bytes key, Cell cell, long micros) {
        if (!cell.expires()) {
            return true;
        }
        return held == null
                ? cell.liveAt(timeOf(key, micros))
                : held.isLive(key, cell, changed.containsKey(key));
    }

    /// The time by which a key expires: it stands still while it is locked (rule R26).
    public long timeOf(Bytes key, long micros) {

        return Math.min(micros, locks().sinceMicros(key));
    }

    /// The slots and keys that transactions hold.
    public HeldLocks locks() {
        return expiries.locks();
    }

    @Override
    public long oldestLockMicros() {
        return locks().oldestMicros();
    }

    /// Keeps the rows and follows the locks of the present entry, after its writes.
    public void transacted(TransactionStep step, List<Bytes> forgotten) {
        step.keep().forEach(row -> kept.remember(row.name(), row.result()));
        expiries.follow(step, forgotten, entryMicros);
    }

    public void put(Bytes key, Cell cell) {
        raiseVersion(key);
        put(key, cell, Cause.COMMAND);
    }

    /// Like [#put], for a change of an existing key that `WATCH` does not notice.
    public void putUnnoticed(Bytes key, Cell cell) {
        if (!semantics.watchesLikeRedis()) {
            put(key, cell);
            return;
        }
        if (held != null && version(key) != KeyVersions.NONE) {
            unnoticed.add(key);
        }
        put(key, cell, Cause.COMMAND);
    }

    private void put(Bytes key, Cell cell, Cause cause) {
        Cell old = header(key);
        if (old == null) {
            counted(key, 1);
        }
        if (old == null || old.expiryMicros() != cell.expiryMicros()) {
            expiries.remove(key, old, pending);
            expiries.add(key, cell, pending);
        }
        if (cause != Cause.COPY
                && old != null
                && old.isCollection()
                && !(cell.isCollection() && cell.stamp() == old.stamp())) {
            elements.leaveFields(key, old);
        }
        Bytes row = dataRow(key);
        Bytes content = cell.encode();
        work.write(row, content.length());
        pending.put(row, content);
        changed.put(key, Optional.of(cell));
        if (cause != Cause.COPY) {
            changes.set(
                    key,
                    cell,
                    semantics.reportsNewKeys() && (old == null || !isLive(key, old, entryMicros)));
        }
    }

    /// Stores or removes a row of a vShard that comes from another group. That changes no key.
    ///
    /// @param suffix see [Rows#suffix]
    /// @param value null to remove it
    public void load(Bytes suffix, @Nullable Bytes value) {
        Bytes row = rows.withSuffix(suffix);
        if (Rows.isEntityRow(row)) {
            entities.copy(row, value, entryMicros);
            return;
        }
        if (!Rows.isData(suffix)) {
            change(row, value);
            remains.moved(entryMicros, pending);
            return;
        }
        replace(Rows.keyOfData(row), value);
    }

    /// Stores or removes a row that a transaction has changed. Its events come separately.
    ///
    /// @param value null to remove it
    public void store(Bytes suffix, @Nullable Bytes value) {
        Bytes row = rows.withSuffix(suffix);
        if (Rows.isDataRow(row)) {
            Bytes key = Rows.keyOfData(row);
            if (value == null) {
                watched.changed(key, entryMicros); // the transaction may have created it, too
            }
            replace(key, value);
        } else if (Rows.isEntityRow(row)) {
            entities.copy(row, value, entryMicros);
        } else {
            change(row, value);
            if (!Rows.isElementRow(row)) {
                remains.marked();
            }
        }
    }

    /// Like [#store], for the row of a key that [#keepsVersion].
    public void storeUnnoticed(Bytes suffix, Bytes value) {
        put(Rows.keyOfData(rows.withSuffix(suffix)), Cell.decode(value), Cause.COPY);
    }

    private void replace(Bytes key, @Nullable Bytes value) {
        if (value == null) {
            remove(key, Cause.COPY);
        } else {
            raiseVersion(key);
            put(key, Cell.decode(value), Cause.COPY);
        }
    }

    /// The layout of the rows.
    public Rows rows() {
        return rows;
    }

    /// Removes some rows of a vShard that belongs to another group now.
    ///
    /// @return whether there may be more
    public boolean removeShard(VShardId vshard, int max) {
        // the scans do not include unwritten changes
        write();
        List<Bytes> some = new ArrayList<>();
        for (byte kind : Rows.SHARD_KINDS) {
            if (some.size() < max) {
                engine.scan(
                        rows.shardFrom(kind, vshard.value()),
                        rows.shardFrom(kind, vshard.value() + 1),
                        (row, _) -> {
                            some.add(Rows.suffix(row));
                            return some.size() < max;
                        });
            }
        }
        some.forEach(suffix -> load(suffix, null));
        return some.size() == max;
    }

    /// The following changes of keys have this event.
    public void emits(KeyEvent event) {
        emits(_ -> List.of(event));
    }

    /// Sets the events of the following changes, for events that depend on the key.
    public void emits(Function<Bytes, List<KeyEvent>> eventsOfKey) {
        changes.emits(eventsOfKey);
    }

    /// Executes a write. If it exceeds a limit, its rows, events and messages are discarded; those
    /// of earlier entries of the batch, and the removal of expired keys, remain.
    public <T> T atomically(Supplier<T> write) {
        return atomically(write, _ -> true);
    }

    /// Executes a write atomically. Its result says whether its changes are kept.
    public <T> T atomically(Supplier<T> write, Predicate<T> isKept) {
        Status statusBefore = status;
        long expiryBefore = expiries.firstMicros();
        boolean hadRemains = remains.hasRemains();
        KeyChanges.Position position = changes.position();
        pending.setSavepoint();
        boolean isUndone = false;
        try {
            T result = write.get();
            isUndone = !isKept.test(result);
            return result;
        } catch (LimitExceeded limit) {
            isUndone = true;
            throw limit;
        } finally {
            if (isUndone) {
                pending.rollBack().forEach(this::reread);
                changes.rollBack(position);
                status = statusBefore;
                expiries.rollBack(expiryBefore);
                remains.rollBack(hadRemains);
            }
            pending.releaseSavepoint();
        }
    }

    /// Makes reads of a row agree with the unwritten changes again.
    private void reread(Bytes row) {
        Optional<Bytes> change = pending.rows().get(row);
        if (Rows.isData(Rows.suffix(row))) {
            if (change == null) {
                changed.remove(Rows.keyOfData(row));
            } else {
                changed.put(Rows.keyOfData(row), change.map(Cell::decode));
            }
        } else if (change == null) {
            fields.forget(row);
        } else {
            fields.set(row, change.orElse(null));
        }
    }

    /// Sends an encoded message to the subscribers of a channel.
    ///
    /// @param contentBytes the part of it that counts as [Work]
    public void publish(Bytes channel, Bytes message, int contentBytes) {
        work.publish(channel.length() + contentBytes);
        changes.published(channel, message);
    }

    /// What watches and subscribers receive.
    public KeyChanges changes() {
        return changes;
    }

    /// The rows that the next [#write] changes.
    public Set<Bytes> unwrittenRows() {
        return Set.copyOf(pending.rows().keySet());
    }

    @Override
    public void observe(RowObserver observer) {
        observers.add(observer);
    }

    @Override
    public void ignore(RowObserver observer) {
        observers.remove(observer);
    }

    public void remove(Bytes key) {
        remove(key, Cause.COMMAND);
    }

    private void remove(Bytes key, Cause cause) {
        Cell old = header(key);
        if (old == null) {
            return;
        }
        raiseVersion(key);
        expiries.remove(key, old, pending);
        if (old.isCollection() && cause == Cause.COMMAND) {
            elements.leaveFields(key, old);
        }
        Bytes row = dataRow(key);
        work.write(row, 0);
        pending.remove(row);
        changed.put(key, Optional.empty());
        if (cause != Cause.COPY) {
            changes.removed(key);
        }
        counted(key, -1);
    }

    private void counted(Bytes key, int more) {
        status = new Status(status.index(), status.stampMicros(), status.keys() + more);
        int namespace = KeyNamespace.of(key);
        if (namespace != 0 && held == null) {
            long count = count(namespace) + more;
            setRow(
                    rows.count(namespace),
                    count == 0 ? null : new BytesWriter().i64(count).finish());
        }
    }

    /// The number of stored keys in a [KeyNamespace].
    public long count(int namespace) {
        if (namespace == 0) {
            return status.keys()
                    - IntStream.range(1, KeyNamespace.COUNT).mapToLong(this::count).sum();
        }
        Bytes row = fields.get(rows.count(namespace));
        return row == null ? 0 : row.asBuffer().getLong();
    }

    /// A stamp for a new collection: see [CollectionStamps].
    public long newStamp(Bytes key, long micros) {
        return newStamps(key, micros, 1);
    }

    /// The first of some consecutive stamps.
    public long newStamps(Bytes key, long micros, int count) {
        return held == null
                ? elements.created(stamps.next(micros, count, semantics()))
                : held.newStamps(key, count);
    }

    /// Gives a key another name in the same slot. The elements of a collection stay as they are.
    public void rename(Bytes from, Bytes to, Cell cell) {
        put(to, cell);
        remove(from, Cause.RENAME);
    }

    /// The elements of collections.
    public ElementRows elements() {
        return elements;
    }

    /// Changes a row of a vShard that is no data row.
    void change(Bytes row, @Nullable Bytes value) {
        work.write(row, value == null ? 0 : value.length());
        setRow(row, value);
    }

    void setRow(Bytes row, @Nullable Bytes value) {
        if (value == null) {
            pending.remove(row);
        } else {
            pending.put(row, value);
        }
        fields.set(row, value);
    }

    void removeLater(Bytes mark) {
        pending.put(mark, Bytes.EMPTY);
        remains.marked();
    }

    /// Whether [#sweepFields] has something to do.
    public boolean hasRemains() {
        return remains.hasRemains();
    }

    /// Removes at most `max` fields of removed hashes.
    public void sweepFields(int max) {
        if (remains.hasRemains()) {
            write(); // the scans do not include unwritten changes
            remains.run(max, pending);
        }
    }

    /// Visits the written keys of a vShard in order, expired ones included.
    ///
    /// @param from the first key, if it exists
    public void visit(int vshard, Bytes from, KeyVisitor visitor) {
        engine.scan(
                rows.dataFrom(vshard, from),
                rows.dataFrom(vshard + 1, Bytes.EMPTY),
                (row, value) -> visitor.key(Rows.keyOfData(row), value));
    }

    /// Receives keys, or names of fields.
    public interface KeyVisitor {
        /// Receives a key and the value of its row, and returns whether to continue.
        boolean key(Bytes key, Bytes row);
    }

    /// Removes at most `max` keys that have expired by `micros`, earliest first; none of a vShard
    /// that is being received.
    public void sweep(long micros, int max) {
        if (expiries.firstMicros() > micros) {
            return;
        }
        // the scan does not include unwritten changes
        write();
        if (expiries.firstMicros() > micros) {
            return;
        }
        expiries.sweep(micros, max, this::remove);
    }

    /// The first written expiry rows that [#sweep] would handle; one more than `max` at most.
    public List<Bytes> expired(long micros, int max) {
        return expiries.due(micros, max);
    }

    /// The entities, until the next [#undo].
    public EntityRows entities() {
        return entities;
    }

    /// Marks the changes of entities of some types from now on.
    ///
    /// @param random gives the ids of marks
    public KeyMarks startMarks(GroupId group, Set<String> types, LongSupplier random) {
        KeyMarks started = new KeyMarks(engine, group, applied(), types, random);
        marks = started;
        return started;
    }

    /// Takes over the marks of the state that this one has replaced.
    public void restartMarks(KeyMarks earlier) {
        earlier.restart();
        marks = earlier;
    }

    void changed(EntityName name, EntityHead old, EntityHead next) {
        if (old.isAbsent() == next.isAbsent() && Objects.equals(old.value(), next.value())) {
            return;
        }
        if (marks != null) {
            marks.changed(name);
        }
        for (RowObserver observer : observers) {
            observer.replacing(name, old, next);
        }
    }

    private Bytes applied() {
        return new BytesWriter()
                .i64(rows.generation())
                .i64(status.index())
                .i64(status.stampMicros())
                .finish();
    }

    @Override
    public KeptRows kept() {
        return kept;
    }

    /// An entry has replaced results, perhaps those that say which vShards are being received.
    public void replaced(List<Bytes> obsolete, @Nullable Bytes next) {
        expiries.replaced(obsolete, next);
        entities.replaced(obsolete, next);
        if (next != null && ShardRow.isOne(next)) {
            ShardRow row = ShardRow.of(next);
            if (row.state() == ShardRow.State.AWAY || row.state() == ShardRow.State.RECEIVING) {
                watched.forget(row.vshard());
            }
        }
    }

    /// Sets the last entry whose effects are complete.
    public void applied(long index, long stampMicros) {
        entryMicros = 0;
        status = new Status(index, stampMicros, status.keys());
    }

    /// Writes all changes together with the applied position.
    public void write() {
        pending.put(rows.status(), status.encode());
        entities.write(pending);
        if (marks != null) {
            marks.addTo(pending, applied());
        }
        pending.after(lastWrite);
        if (state != WriteState.HELD) {
            state = entryMicros == 0 ? WriteState.COMPLETE : WriteState.PARTIAL;
        }
        pending.partial(state != WriteState.COMPLETE);
        writtenBytes += pending.bytes();
        work.written();
        lastWrite = engine.write(pending);
        if (marks != null) {
            marks.written();
        }
        for (RowObserver observer : observers) {
            pending.rows().forEach(observer::changed);
        }
        pending = new WriteSet();
        changed.clear();
        lastRead = null;
        elements.written();
        expiries.written();
    }

    /// Makes the following writes durable only together with the next [#writeWith].
    public void holdWrites() {
        state = WriteState.HELD;
    }

    /// Also ends [#holdWrites].
    @Override
    public void writeWith(WriteSet others) {
        others.rows()
                .forEach((row, value) ->
                        value.ifPresentOrElse(
                                content -> pending.put(row, content), () -> pending.remove(row)));
        state = WriteState.COMPLETE;
        write();
    }

    /// Discards all unwritten changes.
    public void undo() {
        state = WriteState.COMPLETE;
        work.written();
        pending = new WriteSet();
        changed.clear();
        lastRead = null;
        elements.written();
        status = storedStatus();
        List<Remembered> results = kept.all();
        entities = new EntityRows(this, rows, fields, results, entities.outbox());
        expiries.load(results);
        stamps.undo();
        watched.load();
        entryMicros = 0;
        remains.load(status.stampMicros());
    }

    private Status storedStatus() {
        Bytes stored = engine.get(rows.status());
        return stored == null ? Status.NEW : Status.decode(stored);
    }

    /// Like [#stored], but the value of a string may be missing.
    private @Nullable Cell header(Bytes key) {
        if (held == null || changed.containsKey(key)) {
            return stored(key);
        }
        Bytes row = held.header(key);
        return row == null ? null : Cell.decode(row);
    }

    private @Nullable Cell stored(Bytes key) {
        Optional<Cell> change = changed.get(key);
        if (change != null) {
            return change.orElse(null);
        }
        if (lastRead != null && lastRead.key().equals(key)) {
            return lastRead.cell();
        }
        Bytes row = rows.data(key);
        Bytes content = engine.get(row);
        Cell cell = content == null ? null : Cell.decode(content);
        if (held == null && entryMicros != 0) {
            lastRead = new StoredKey(key, row, cell);
        }
        return cell;
    }

    private Bytes dataRow(Bytes key) {
        return lastRead != null && lastRead.key().equals(key) ? lastRead.row() : rows.data(key);
    }
}
