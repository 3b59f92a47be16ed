package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;

/// Name of a stream's entry: a time and a number, both unsigned.
///
/// @param millis Unix time in milliseconds, by convention
/// @param sequence distinguishes entries of one millisecond
record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    static final int BYTES = 2 * Long.BYTES;

    /// The greatest unsigned number.
    static final long MAX = -1;

    /// Smaller than the name of any entry.
    static final StreamId ZERO = new StreamId(0, 0);

    static final StreamId LAST = new StreamId(MAX, MAX);

    private static final int DIGITS_MAX = 20;

    /// Parses `millis-sequence` or `millis`.
    ///
    /// @param missing the sequence in the second case
    /// @throws RefusedWrite if the text is something else
    static StreamId parse(Bytes text, long missing) {
        String all = text.length() > 2 * DIGITS_MAX + 1 ? "" : text.toUtf8();
        int dash = all.indexOf('-');
        return dash < 0
                ? new StreamId(number(all), missing)
                : new StreamId(number(all.substring(0, dash)), number(all.substring(dash + 1)));
    }

    /// Parses an unsigned number of decimal digits.
    static long number(String digits) {
        boolean isNumber =
                !digits.isEmpty() && digits.chars().allMatch(digit -> digit >= '0' && digit <= '9');
        try {
            if (isNumber) {
                return Long.parseUnsignedLong(digits);
            }
        } catch (NumberFormatException _) {
            // too large
        }
        throw new RefusedWrite("ERR Invalid stream ID specified as stream command argument")
                .formerly("ERR Invalid stream ID: expected <milliseconds>-<sequence>");
    }

    static StreamId read(ByteBuffer in) {
        return new StreamId(in.getLong(), in.getLong());
    }

    void writeTo(ByteBuffer out) {
        out.putLong(millis).putLong(sequence);
    }

    /// The next name; [#ZERO] after [#LAST].
    StreamId next() {
        return new StreamId(sequence == MAX ? millis + 1 : millis, sequence + 1);
    }

    /// The name before; [#LAST] before [#ZERO].
    StreamId previous() {
        return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
    }

    boolean isAfter(StreamId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(StreamId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order == 0 ? Long.compareUnsigned(sequence, other.sequence) : order;
    }

    Reply reply() {
        return Reply.text(toString());
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
}
