package dev.quorate.internal.kv.type;

import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;

/// A consumer of a stream's group, as it will be after the present command.
final class StreamConsumer {
    /// Stands for a time that has not come yet.
    static final long NEVER = -1;

    private static final int COUNTER_BYTES = 3 * Long.BYTES;

    final long number;
    final Bytes name;

    /// Log time of its last command, in milliseconds.
    long seenMillis;

    /// Log time at which it last received an entry, in milliseconds, or [#NEVER].
    long activeMillis;

    /// Number of its pending entries.
    long pending;

    StreamConsumer(long number, Bytes name, long seenMillis) {
        this.number = number;
        this.name = name;
        this.seenMillis = seenMillis;
        this.activeMillis = NEVER;
    }

    static StreamConsumer decode(long number, Bytes row) {
        ByteBuffer in = row.asBuffer();
        long seenMillis = in.getLong();
        long activeMillis = in.getLong();
        long pending = in.getLong();
        StreamConsumer consumer =
                new StreamConsumer(number, Bytes.read(in, in.remaining()), seenMillis);
        consumer.activeMillis = activeMillis;
        consumer.pending = pending;
        return consumer;
    }

    Bytes encode() {
        ByteBuffer row = ByteBuffer.allocate(COUNTER_BYTES + name.length());
        row.putLong(seenMillis).putLong(activeMillis).putLong(pending);
        name.writeTo(row);
        return Bytes.wrap(row.array());
    }
}
