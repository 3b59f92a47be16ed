package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A group of a stream, whose consumers receive each entry once. Changed counters and consumers are
/// written by [#save], those of pending entries at once.
final class StreamGroup {
    private static final int BYTES = 5 * Long.BYTES + 2 * StreamId.BYTES;
    private static final int PENDING_BYTES = 3 * Long.BYTES;

    final Bytes name;

    /// Name of the last entry that a consumer has received.
    StreamId last;

    /// Number of entries up to there, or [StreamHeader#UNKNOWN].
    long read;

    private final StreamRows rows;
    private final long number;

    /// Consumers that this command has used, by number.
    private final Map<Long, StreamConsumer> used = new TreeMap<>();

    private long pending;

    /// No pending entry has a smaller name. Scans begin here, because acknowledged entries leave
    /// marks of removed rows, which take time to pass until they are compacted.
    private StreamId oldest = StreamId.ZERO;

    private boolean isOldestReleased;
    private long consumers;

    /// Number of consumers that were ever created; the next one gets this number.
    private long created;

    private @Nullable StreamConsumer newest;

    private StreamGroup(StreamRows rows, Bytes name, long number, StreamId last, long read) {
        this.rows = rows;
        this.name = name;
        this.number = number;
        this.last = last;
        this.read = read;
    }

    /// A delivered entry that was not acknowledged.
    ///
    /// @param millis log time of its last delivery
    record Pending(long consumer, long millis, long deliveries) {
        static Pending decode(Bytes row) {
            ByteBuffer in = row.asBuffer();
            return new Pending(in.getLong(), in.getLong(), in.getLong());
        }

        Bytes encode() {
            return Bytes.wrap(
                    ByteBuffer.allocate(PENDING_BYTES)
                            .putLong(consumer)
                            .putLong(millis)
                            .putLong(deliveries)
                            .array());
        }
    }

    /// Receives pending entries.
    interface PendingVisitor {
        /// Receives a pending entry, and returns whether to continue.
        boolean pending(StreamId id, Pending entry);
    }

    static StreamGroup created(StreamRows rows, Bytes name, long number, StreamId last, long read) {
        return new StreamGroup(rows, name, number, last, read);
    }

    static @Nullable StreamGroup find(StreamRows rows, Bytes name) {
        Bytes row = rows.get(StreamRows.group(name));
        return row == null ? null : decode(rows, name, row);
    }

    static StreamGroup decode(StreamRows rows, Bytes name, Bytes row) {
        ByteBuffer in = row.asBuffer();
        StreamGroup group =
                new StreamGroup(rows, name, in.getLong(), StreamId.read(in), in.getLong());
        group.pending = in.getLong();
        group.consumers = in.getLong();
        group.created = in.getLong();
        group.oldest = StreamId.read(in);
        return group;
    }

    private Bytes encode() {
        ByteBuffer row = ByteBuffer.allocate(BYTES).putLong(number);
        last.writeTo(row);
        row.putLong(read).putLong(pending).putLong(consumers).putLong(created);
        oldest.writeTo(row);
        return Bytes.wrap(row.array());
    }

    /// Rows of the group's stream.
    StreamRows rows() {
        return rows;
    }

    long pending() {
        return pending;
    }

    long consumers() {
        return consumers;
    }

    /// Whether the present command has created a consumer.
    boolean hasNewConsumer() {
        return newest != null;
    }

    /// Name of an element that belongs to this group.
    ///
    /// @param part such as [StreamRows#PENDING]
    private ByteBuffer part(byte part, int moreBytes) {
        Bytes prefix = StreamRows.partsOf(number);
        ByteBuffer row = ByteBuffer.allocate(prefix.length() + 1 + moreBytes);
        prefix.writeTo(row);
        return row.put(part);
    }

    private static Bytes finish(ByteBuffer row) {
        return Bytes.read(row.flip(), row.limit());
    }

    private Bytes nameRow(Bytes consumer) {
        ByteBuffer row = part(StreamRows.CONSUMER_NAME, consumer.length());
        consumer.writeTo(row);
        return finish(row);
    }

    private Bytes consumerRow(long consumer) {
        return finish(part(StreamRows.CONSUMER, Long.BYTES).putLong(consumer));
    }

    private Bytes pendingRow(StreamId id) {
        ByteBuffer row = part(StreamRows.PENDING, StreamId.BYTES);
        id.writeTo(row);
        return finish(row);
    }

    private Bytes pendingRow(long consumer, StreamId id) {
        ByteBuffer row = part(StreamRows.PENDING_OF, Long.BYTES + StreamId.BYTES);
        id.writeTo(row.putLong(consumer));
        return finish(row);
    }

    /// The consumer with a name; null if there is none.
    @Nullable StreamConsumer consumer(Bytes wanted) {
        for (StreamConsumer known : used.values()) {
            if (known.name.equals(wanted)) {
                return known;
            }
        }
        Bytes row = rows.get(nameRow(wanted));
        return row == null ? null : consumer(row.asBuffer().getLong());
    }

    /// The consumer of a pending entry.
    StreamConsumer consumer(long wanted) {
        StreamConsumer known = used.get(wanted);
        if (known == null) {
            known = decode(wanted);
            used.put(wanted, known);
        }
        return known;
    }

    private StreamConsumer decode(long wanted) {
        Bytes row = rows.get(consumerRow(wanted));
        if (row == null) {
            throw new IllegalStateException("consumer " + wanted + " has no row");
        }
        return StreamConsumer.decode(wanted, row);
    }

    /// The consumer with a name, which is created if there is none.
    StreamConsumer consumer(Bytes wanted, long nowMillis) {
        StreamConsumer consumer = consumer(wanted);
        if (consumer == null) {
            consumer = new StreamConsumer(created++, wanted, nowMillis);
            used.put(consumer.number, consumer);
            consumers++;
            newest = consumer;
        }
        consumer.seenMillis = nowMillis;
        return consumer;
    }

    /// Visits the consumers in the order of their names.
    void visitConsumers(Predicate<StreamConsumer> visitor) {
        Bytes from = finish(part(StreamRows.CONSUMER_NAME, 0));
        rows.visit(
                from,
                StreamRows.end(from),
                (_, value) -> {
                    // not kept: there may be many
                    long consumer = value.asBuffer().getLong();
                    return visitor.test(decode(consumer));
                });
    }

    @Nullable Pending pending(StreamId id) {
        Bytes row = rows.get(pendingRow(id));
        return row == null ? null : Pending.decode(row);
    }

    /// Visits pending entries in the order of their names.
    ///
    /// @param to inclusive
    void visitPending(StreamId from, StreamId to, PendingVisitor visitor) {
        rows.visit(
                pendingRow(from.isAfter(oldest) ? from : oldest),
                StreamRows.after(pendingRow(to)),
                (row, value) -> visitor.pending(idOf(row), Pending.decode(value)));
    }

    /// Name of the last pending entry.
    StreamId lastPending() {
        StreamId[] found = {StreamId.ZERO};
        rows.visitBack(
                pendingRow(StreamId.ZERO),
                StreamRows.after(pendingRow(StreamId.LAST)),
                (row, _) -> {
                    found[0] = idOf(row);
                    return false;
                });
        return found[0];
    }

    /// Visits the names of a consumer's pending entries.
    ///
    /// @param to inclusive
    void visitPendingOf(long consumer, StreamId from, StreamId to, Predicate<StreamId> visitor) {
        rows.visit(
                pendingRow(consumer, from.isAfter(oldest) ? from : oldest),
                StreamRows.after(pendingRow(consumer, to)),
                (row, _) -> visitor.test(idOf(row)));
    }

    private static StreamId idOf(Bytes row) {
        return StreamId.read(row.asBuffer().position(row.length() - StreamId.BYTES));
    }

    /// Makes an entry pending for a consumer, and no longer for another one.
    void assign(StreamId id, StreamConsumer to, long millis, long deliveries) {
        Pending before = pending(id);
        if (before == null) {
            oldest = pending == 0 || oldest.isAfter(id) ? id : oldest;
            pending++;
        }
        if (before == null || before.consumer() != to.number) {
            if (before != null) {
                rows.remove(pendingRow(before.consumer(), id));
                consumer(before.consumer()).pending--;
            }
            rows.put(pendingRow(to.number, id), Bytes.EMPTY);
            to.pending++;
        }
        rows.put(pendingRow(id), new Pending(to.number, millis, deliveries).encode());
    }

    /// An entry is no longer pending. Returns whether it was.
    boolean release(StreamId id) {
        Pending before = pending(id);
        if (before == null) {
            return false;
        }
        rows.remove(pendingRow(id));
        rows.remove(pendingRow(before.consumer(), id));
        consumer(before.consumer()).pending--;
        pending--;
        isOldestReleased |= id.equals(oldest);
        return true;
    }

    private void findOldest() {
        try {
            visitPending(
                    oldest,
                    StreamId.LAST,
                    (id, _) -> {
                        oldest = id;
                        return false;
                    });
        } catch (RefusedWrite _) {
            // the entry has no steps left; the name before is valid, too
        }
    }

    /// Removes a consumer without pending entries.
    void remove(StreamConsumer consumer) {
        rows.remove(nameRow(consumer.name));
        rows.remove(consumerRow(consumer.number));
        used.remove(consumer.number);
        consumers--;
    }

    /// Removes the group; its consumers and pending entries are removed later.
    void remove() {
        rows.remove(StreamRows.group(name));
        rows.removeLater(StreamRows.partsOf(number));
    }

    /// Writes the counters of the group, and of the consumers that were used.
    void save() {
        if (isOldestReleased && pending > 0) {
            findOldest();
        }
        for (StreamConsumer consumer : used.values()) {
            rows.put(consumerRow(consumer.number), consumer.encode());
        }
        if (newest != null) {
            ByteBuffer of = ByteBuffer.allocate(Long.BYTES).putLong(newest.number);
            rows.put(nameRow(newest.name), Bytes.wrap(of.array()));
        }
        rows.put(StreamRows.group(name), encode());
    }
}
