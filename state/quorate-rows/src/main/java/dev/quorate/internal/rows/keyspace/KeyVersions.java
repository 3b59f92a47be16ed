package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The versions of the keys that clients have watched lately: one row each, with the log time of
/// the last change. Other keys have no version, so their writes cost nothing more.
///
/// A row may be dropped at any time: that counts as a change, because a new row has a later
/// version. Rows are named by a hash, whose collisions only add changes. Not thread-safe.
final class KeyVersions {
    /// The version of a key that has no row.
    static final long NONE = 0;

    /// Rows that are kept however old they are, and rows that are kept at most.
    private static final int KEPT = 1_024;

    private static final int KEPT_MAX = Limits.SMALL_REQUEST_ARGUMENTS_MAX;

    /// How long a row is kept at least after a `WATCH`.
    private static final long WATCH_MICROS = 15_000_000;

    private static final int VSHARD_BITS = 16;

    private record Registration(long micros, long id) {}

    private final Rows rows;
    private final FieldChanges stored;
    private final BiConsumer<Bytes, @Nullable Bytes> writer;
    private final Map<Long, Registration> byId = new HashMap<>();
    private final TreeSet<Registration> byAge =
            new TreeSet<>(
                    Comparator.comparingLong(Registration::micros)
                            .thenComparingLong(Registration::id));

    /// @param writer changes a row, or removes it for null
    KeyVersions(Rows rows, FieldChanges stored, BiConsumer<Bytes, @Nullable Bytes> writer) {
        this.rows = rows;
        this.stored = stored;
        this.writer = writer;
    }

    /// Starts from the written rows.
    void load() {
        byId.clear();
        byAge.clear();
        stored.scan(
                rows.watched(0),
                rows.watched(-1),
                (row, value) -> {
                    add(
                            new Registration(
                                    value.longAt(Long.BYTES),
                                    row.longAt(row.length() - Long.BYTES)));
                    return true;
                });
    }

    /// The log time of a key's last change, or of its registration; [#NONE] if it is not known.
    long version(Bytes key) {
        Registration known = find(key);
        Bytes row = known == null ? null : stored.get(rows.watched(known.id()));
        return row == null ? NONE : row.asBuffer().getLong();
    }

    /// Whether a `WATCH` at this time needs no [#register].
    boolean isRegistered(Bytes key, long micros) {
        Registration known = find(key);
        return known != null && micros - known.micros() < WATCH_MICROS;
    }

    /// Begins or continues to keep the version of a key, and drops some old rows.
    void register(Bytes key, long micros) {
        long version = version(key);
        Registration fresh = new Registration(micros, idOf(key));
        add(fresh);
        write(fresh, version == NONE ? micros : version);
        for (int i = 0; i < 8 && byAge.size() > KEPT; i++) {
            if (byAge.size() > KEPT_MAX || micros - byAge.first().micros() > 2 * WATCH_MICROS) {
                drop(byAge.first());
            }
        }
    }

    /// An entry changes a key.
    void changed(Bytes key, long micros) {
        Registration known = find(key);
        if (known != null) {
            write(known, micros);
        }
    }

    /// Drops the rows of a vShard whose keys another group may change.
    void forget(VShardId vshard) {
        byAge.stream()
                .filter(one -> one.id() >>> (Long.SIZE - VSHARD_BITS) == vshard.value())
                .toList()
                .forEach(this::drop);
    }

    private @Nullable Registration find(Bytes key) {
        return byId.isEmpty() ? null : byId.get(idOf(key));
    }

    private static long idOf(Bytes key) {
        long vshard = KeySlot.vshardOf(key.toByteArray()).value();
        return (vshard << (Long.SIZE - VSHARD_BITS)) | (Hash64.of(key) >>> VSHARD_BITS);
    }

    private void add(Registration fresh) {
        Registration old = byId.put(fresh.id(), fresh);
        if (old != null) {
            byAge.remove(old);
        }
        byAge.add(fresh);
    }

    private void write(Registration known, long version) {
        ByteBuffer value =
                ByteBuffer.allocate(2 * Long.BYTES).putLong(version).putLong(known.micros());
        writer.accept(rows.watched(known.id()), Bytes.wrap(value.array()));
    }

    private void drop(Registration old) {
        byAge.remove(old);
        byId.remove(old.id());
        writer.accept(rows.watched(old.id()), null);
    }
}
