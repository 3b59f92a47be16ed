package dev.quorate.session;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.shard.ShardRow;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The results of session writes that a group keeps (rule R20).
///
/// Depends only on the log, not on how it is split into batches: a row exists from the entry that
/// created it until log time passes its not-after time. Rows are never evicted to make room; new
/// writes are refused instead while there are too many.
public final class SessionTable {
    /// Longest time for which a result is kept, in microseconds.
    public static final long WINDOW_MICROS_MAX = 3_600_000_000L;

    /// The identity of a write: its key without the time limit.
    private record Write(int vShard, long clientHigh, long clientLow, long sequence) {
        static Write of(SessionKey key) {
            return new Write(key.vShard(), key.clientHigh(), key.clientLow(), key.sequence());
        }
    }

    private record Row(SessionKey key, @Nullable Bytes result) {}

    private final Map<Write, Row> rows = new HashMap<>();
    private final TreeMap<Long, List<SessionKey>> byNotAfter = new TreeMap<>();

    /// Creates the table from the results that a state machine has kept.
    public SessionTable(List<Remembered> kept) {
        for (Remembered row : kept) {
            if (!ShardRow.isOne(row.name())) {
                put(SessionKey.decode(row.name()), row.result());
            }
        }
    }

    /// The results of writes to a vShard.
    List<Remembered> resultsOf(VShardId vshard) {
        List<Remembered> results = new ArrayList<>();
        for (Row row : rows.values()) {
            Bytes result = row.result();
            if (row.key().vShard() == vshard.value() && result != null) {
                results.add(new Remembered(row.key().encode(), result));
            }
        }
        results.sort((a, b) -> a.name().asBuffer().compareTo(b.name().asBuffer()));
        return results;
    }

    /// Adds results that another group has kept.
    void add(List<Remembered> received) {
        for (Remembered row : received) {
            put(SessionKey.decode(row.name()), row.result());
        }
    }

    /// Removes the results of writes to a vShard.
    ///
    /// @return their names
    List<Bytes> remove(VShardId vshard) {
        List<Bytes> names = new ArrayList<>();
        for (Remembered row : resultsOf(vshard)) {
            rows.remove(Write.of(SessionKey.decode(row.name())));
            names.add(row.name());
        }
        return names;
    }

    /// Removes a result that must exist, and returns it.
    Bytes take(SessionKey key) {
        Bytes result = result(key);
        if (result == null) {
            throw new IllegalStateException("the kept result " + key + " is missing");
        }
        rows.remove(Write.of(key));
        return result;
    }

    /// Number of results in the table.
    public int size() {
        return rows.size();
    }

    /// Removes the rows that expire when log time reaches `stampMicros`.
    ///
    /// @return the names of the results that are not needed any more
    public List<Bytes> expire(long stampMicros) {
        if (byNotAfter.isEmpty() || byNotAfter.firstKey() >= stampMicros) {
            return List.of();
        }
        List<Bytes> forgotten = new ArrayList<>();
        while (!byNotAfter.isEmpty() && byNotAfter.firstKey() < stampMicros) {
            for (SessionKey key : byNotAfter.pollFirstEntry().getValue()) {
                Row row = rows.get(Write.of(key));
                if (row != null && row.key().equals(key)) {
                    rows.remove(Write.of(key));
                }
                forgotten.add(key.encode());
            }
        }
        return forgotten;
    }

    /// Whether this write was applied before. Call [#expire] for the same log time first.
    public boolean contains(SessionKey key) {
        return rows.containsKey(Write.of(key));
    }

    /// The result of an applied write; null while it is being applied in the same batch.
    public @Nullable Bytes result(SessionKey key) {
        Row row = rows.get(Write.of(key));
        return row == null ? null : row.result();
    }

    /// Adds a write that is about to be applied for the first time.
    public void begin(SessionKey key) {
        put(key, null);
    }

    /// Stores the result of the write.
    public void finish(SessionKey key, Bytes result) {
        rows.computeIfPresent(Write.of(key), (_, row) -> new Row(row.key(), result));
    }

    private void put(SessionKey key, @Nullable Bytes result) {
        rows.put(Write.of(key), new Row(key, result));
        if (key.notAfterMicros() != LoadParts.NEVER) {
            byNotAfter.computeIfAbsent(key.notAfterMicros(), _ -> new ArrayList<>()).add(key);
        }
    }
}
