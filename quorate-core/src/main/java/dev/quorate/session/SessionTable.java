package dev.quorate.session;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.shard.ShardRow;
import dev.quorate.transaction.LockRows;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The results of session writes that a group keeps (rule R20).
///
/// Depends only on the log, not on how it is split into batches: a row exists from the entry that
/// created it until log time passes its not-after time. Rows are never evicted to make room; new
/// writes are refused instead while there are too many.
public final class SessionTable {
    /// Longest time for which a result is kept, in microseconds.
    public static final long WINDOW_MICROS_MAX = 3_600_000_000L;

    /// Memory of a row here and in a state machine on the heap, without its result's bytes.
    public static final int ROW_BYTES = 256;

    /// A write and its result, in one object because there may be millions. Rows are equal if they
    /// are about the same write, whatever their time limits.
    private static final class Row {
        final int vShard;
        final long clientHigh;
        final long clientLow;
        final long sequence;
        final long notAfterMicros;
        @Nullable Bytes result;

        Row(SessionKey key) {
            vShard = key.vShard();
            clientHigh = key.clientHigh();
            clientLow = key.clientLow();
            sequence = key.sequence();
            notAfterMicros = key.notAfterMicros();
        }

        SessionKey key() {
            return new SessionKey(vShard, clientHigh, clientLow, sequence, notAfterMicros);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Row that
                    && clientHigh == that.clientHigh
                    && clientLow == that.clientLow
                    && sequence == that.sequence
                    && vShard == that.vShard;
        }

        @Override
        public int hashCode() {
            return Long.hashCode((clientHigh * 31 + clientLow) * 0x9E3779B97F4A7C15L + sequence);
        }
    }

    /// A total order, so that all replicas forget results in the same order.
    private static final Comparator<Row> BY_EXPIRY =
            Comparator.<Row>comparingLong(row -> row.notAfterMicros)
                    .thenComparingLong(row -> row.sequence)
                    .thenComparingLong(row -> row.clientHigh)
                    .thenComparingLong(row -> row.clientLow)
                    .thenComparingInt(row -> row.vShard);

    /// The rows that share a budget.
    private static final class Pool {
        // also has rows that have left with their vShard
        final PriorityQueue<Row> expiring = new PriorityQueue<>(BY_EXPIRY);
        int count;
        long bytes;
        long lastExpiryMicros;

        long firstExpiryMicros() {
            return expiring.isEmpty() ? Long.MAX_VALUE : expiring.element().notAfterMicros;
        }

        KeptResults.Usage usage() {
            return count == 0
                    ? KeptResults.Usage.NONE
                    : new KeptResults.Usage(count, bytes, firstExpiryMicros(), lastExpiryMicros);
        }
    }

    private final Map<Integer, Map<Row, Row>> byVShard = new HashMap<>();
    private final Pool sessions = new Pool();
    private final Pool requestIds = new Pool();
    private int size;

    /// Creates the table from the results that a state machine has kept.
    public SessionTable(List<Remembered> kept) {
        for (Remembered row : kept) {
            if (!ShardRow.isOne(row.name()) && !LockRows.isOne(row.name())) {
                put(SessionKey.decode(row.name()), row.result());
            }
        }
    }

    /// The results of writes to a vShard.
    List<Remembered> resultsOf(VShardId vshard) {
        List<Remembered> results = new ArrayList<>();
        for (Row row : byVShard.getOrDefault(vshard.value(), Map.of()).values()) {
            Bytes result = row.result;
            if (result != null) {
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
            delete(SessionKey.decode(row.name()));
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
        delete(key);
        return result;
    }

    /// Number of results in the table.
    public int size() {
        return size;
    }

    /// The size of the clients' results.
    public KeptResults usage() {
        return size == 0 ? KeptResults.NONE : new KeptResults(sessions.usage(), requestIds.usage());
    }

    /// Removes the rows that expire when log time reaches `stampMicros`.
    ///
    /// @return the names of the results that are not needed any more
    public List<Bytes> expire(long stampMicros) {
        if (Math.min(sessions.firstExpiryMicros(), requestIds.firstExpiryMicros()) >= stampMicros) {
            return List.of();
        }
        List<Bytes> forgotten = new ArrayList<>();
        for (Pool pool : List.of(sessions, requestIds)) {
            while (pool.firstExpiryMicros() < stampMicros) {
                SessionKey key = pool.expiring.remove().key();
                Row row = find(key);
                if (row != null && row.key().equals(key)) {
                    delete(key);
                }
                forgotten.add(key.encode());
            }
        }
        return forgotten;
    }

    /// Whether this write was applied before. Call [#expire] for the same log time first.
    public boolean contains(SessionKey key) {
        return find(key) != null;
    }

    /// The result of an applied write; null while it is being applied in the same batch.
    public @Nullable Bytes result(SessionKey key) {
        Row row = find(key);
        return row == null ? null : row.result;
    }

    /// Adds a write that is about to be applied for the first time.
    public void begin(SessionKey key) {
        put(key, null);
    }

    /// Removes a write that was begun, and not applied after all.
    void cancel(SessionKey key) {
        delete(key);
    }

    /// Stores the result of the write.
    public void finish(SessionKey key, Bytes result) {
        Row row = find(key);
        if (row != null) {
            count(row, -1);
            row.result = result;
            count(row, 1);
        }
    }

    private void put(SessionKey key, @Nullable Bytes result) {
        delete(key);
        Row row = new Row(key);
        row.result = result;
        byVShard.computeIfAbsent(key.vShard(), _ -> new HashMap<>()).put(row, row);
        count(row, 1);
        if (key.notAfterMicros() != LoadParts.NEVER) {
            Pool pool = poolOf(row);
            pool.expiring.add(row);
            pool.lastExpiryMicros = Math.max(pool.lastExpiryMicros, key.notAfterMicros());
        }
    }

    private @Nullable Row find(SessionKey key) {
        Map<Row, Row> rows = byVShard.get(key.vShard());
        return rows == null ? null : rows.get(new Row(key));
    }

    private void delete(SessionKey key) {
        Map<Row, Row> rows = byVShard.get(key.vShard());
        Row row = rows == null ? null : rows.remove(new Row(key));
        if (rows != null && row != null) {
            count(row, -1);
            if (rows.isEmpty()) {
                byVShard.remove(key.vShard());
            }
        }
    }

    private void count(Row row, int sign) {
        size += sign;
        if (row.notAfterMicros != LoadParts.NEVER) {
            Pool pool = poolOf(row);
            pool.count += sign;
            pool.bytes +=
                    (long) sign * (ROW_BYTES + (row.result == null ? 0 : row.result.length()));
        }
    }

    private Pool poolOf(Row row) {
        return row.key().hasRequestId() ? requestIds : sessions;
    }
}
