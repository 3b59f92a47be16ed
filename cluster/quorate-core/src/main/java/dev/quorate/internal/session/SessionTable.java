package dev.quorate.internal.session;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The results of session writes that a group keeps (rule R20).
///
/// Depends only on the log, not on how it is split into batches: a row exists from the entry that
/// created it until log time passes its not-after time, or its client acknowledges it (rule C7).
/// Rows are never evicted to make room; new writes are refused instead while there are too many.
public final class SessionTable {
    /// Longest time for which a result is kept, in microseconds.
    public static final long WINDOW_MICROS_MAX = 3_600_000_000L;

    /// Memory of a row here and in a state machine on the heap, without its result's bytes.
    public static final int ROW_BYTES = 256;

    /// A write and its result, in one object because there may be millions. Rows are equal if they
    /// are about the same write, whatever their time limits; fences must have the same one.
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
                    && SessionKey.unbound(sequence) == SessionKey.unbound(that.sequence)
                    && vShard == that.vShard
                    && (notAfterMicros == that.notAfterMicros || !key().isFence());
        }

        @Override
        public int hashCode() {
            return Long.hashCode(
                    (clientHigh * 31 + clientLow) * 0x9E3779B97F4A7C15L
                            + SessionKey.unbound(sequence));
        }
    }

    /// A total order, so that all replicas forget results in the same order.
    private static final Comparator<Row> BY_EXPIRY =
            Comparator.<Row>comparingLong(row -> row.notAfterMicros)
                    .thenComparingLong(row -> row.sequence)
                    .thenComparingLong(row -> row.clientHigh)
                    .thenComparingLong(row -> row.clientLow)
                    .thenComparingInt(row -> row.vShard);

    private static final Comparator<Remembered> BY_NAME =
            Comparator.comparing(row -> row.name().asBuffer());

    /// The rows that share a budget.
    private static final class Pool {
        // also has rows that have left with their vShard
        final ExpiryQueue<Row> expiring = new ExpiryQueue<>(row -> row.notAfterMicros, BY_EXPIRY);
        final SeriesIndex series = new SeriesIndex();
        int count;
        long bytes;
        long lastExpiryMicros;

        long firstExpiryMicros() {
            return Math.min(series.firstExpiryMicros(), expiring.firstMicros());
        }

        /// Takes the key that expires first; there must be one.
        SessionKey takeFirstToExpire() {
            return series.firstExpiryMicros() == firstExpiryMicros()
                    ? series.firstToExpire()
                    : expiring.remove().key();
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
            if (!ShardRow.isOne(row.name())
                    && !LockRows.isOne(row.name())
                    && !StateOwner.isOne(row.name())) {
                put(SessionKey.decode(row.name()), row.result());
            }
        }
    }

    /// The results of writes to a vShard, and the fences that must move with it.
    List<Remembered> resultsOf(VShardId vshard) {
        List<Remembered> results = rowsOf(vshard);
        for (Row row : byVShard.getOrDefault(SessionKey.NO_VSHARD, Map.of()).values()) {
            if (row.key().isFence()) {
                SessionKey own =
                        new SessionKey(
                                vshard.value(),
                                row.clientHigh,
                                row.clientLow,
                                row.sequence,
                                row.notAfterMicros);
                results.add(new Remembered(own.encode(), Bytes.EMPTY));
            }
        }
        results.sort(BY_NAME);
        return results;
    }

    private List<Remembered> rowsOf(VShardId vshard) {
        List<Remembered> results = new ArrayList<>();
        for (Row row : byVShard.getOrDefault(vshard.value(), Map.of()).values()) {
            Bytes result = row.result;
            if (result != null) {
                results.add(new Remembered(row.key().encode(), result));
            }
        }
        results.sort(BY_NAME);
        return results;
    }

    /// Removes the results that a client has acknowledged, and the fences that the new one
    /// replaces.
    ///
    /// @param forget receives their names
    /// @return the fence to keep instead, for as long as any of them; null if nothing was removed
    @Nullable SessionKey acknowledge(Acknowledgement upTo, List<Bytes> forget) {
        List<SessionKey> removed = new ArrayList<>(sessions.series.resultsUpTo(upTo));
        if (removed.isEmpty()) {
            return null;
        }
        sessions.series.fencesOf(upTo.seriesHigh(), upTo.seriesLow()).stream()
                .filter(fence -> fence.number() <= upTo.upTo())
                .forEach(removed::add);
        long notAfterMicros = 0;
        for (SessionKey key : removed) {
            delete(key);
            forget.add(key.encode());
            notAfterMicros = Math.max(notAfterMicros, key.notAfterMicros());
        }
        return SessionKey.ofFence(SessionKey.NO_VSHARD, upTo, notAfterMicros);
    }

    /// Whether the client has acknowledged this write, so that a copy of it must be refused.
    boolean isAcknowledged(SessionKey key) {
        return key.isInSeries() && sessions.series.refuses(key);
    }

    /// Adds results that another group has kept.
    void add(List<Remembered> received) {
        for (Remembered row : received) {
            put(SessionKey.decode(row.name()), row.result());
        }
    }

    /// Removes results of writes to a vShard.
    ///
    /// @return their names
    List<Bytes> remove(VShardId vshard, Predicate<Remembered> isRemoved) {
        List<Bytes> names = new ArrayList<>();
        for (Remembered row : rowsOf(vshard)) {
            if (isRemoved.test(row)) {
                delete(SessionKey.decode(row.name()));
                names.add(row.name());
            }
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
                SessionKey key = pool.takeFirstToExpire();
                Row row = find(key);
                if (row != null && row.key().equals(key)) {
                    delete(key);
                }
                forgotten.add(key.encode());
            }
        }
        return List.copyOf(forgotten);
    }

    /// Whether this write was applied before. Call [#expire] for the same log time first.
    public boolean contains(SessionKey key) {
        return find(key) != null;
    }

    /// Whether the write's idempotency key has the result of another request.
    boolean isReused(SessionKey key) {
        Row first = key.isBound() ? find(key) : null;
        return first != null && first.key().isBound() && first.sequence != key.sequence();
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

    /// Removes a write that was begun, and not applied after all. A later entry of its batch may
    /// have committed the same transaction under locks, and that result stays (rule E15).
    void cancel(SessionKey key) {
        if (result(key) == null) {
            delete(key);
        }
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
            if (SeriesIndex.takes(key)) {
                pool.series.add(key);
            } else {
                pool.expiring.add(row);
            }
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
            if (SeriesIndex.takes(key)) {
                sessions.series.remove(row.key());
            }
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
