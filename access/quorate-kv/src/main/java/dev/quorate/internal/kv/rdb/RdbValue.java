package dev.quorate.internal.kv.rdb;

import dev.quorate.types.Bytes;
import java.util.List;

/// The whole value of a key, independent of its encoding.
public sealed interface RdbValue {
    /// The name of the type in the reply to `TYPE`.
    String type();

    /// A string.
    record Text(Bytes content) implements RdbValue {
        @Override
        public String type() {
            return "string";
        }
    }

    /// A list.
    record Items(List<Bytes> items) implements RdbValue {
        @Override
        public String type() {
            return "list";
        }
    }

    /// A set.
    record Members(List<Bytes> members) implements RdbValue {
        @Override
        public String type() {
            return "set";
        }
    }

    /// A hash.
    record Fields(List<Field> fields) implements RdbValue {
        @Override
        public String type() {
            return "hash";
        }
    }

    /// A sorted set, in any order.
    record Scores(List<Scored> members) implements RdbValue {
        @Override
        public String type() {
            return "zset";
        }
    }

    /// A stream.
    ///
    /// @param entries in the order of their IDs
    /// @param addedCount number of entries that were ever added
    record Entries(
            List<Entry> entries,
            EntryId last,
            EntryId maxDeleted,
            long addedCount,
            List<Group> groups)
            implements RdbValue {
        @Override
        public String type() {
            return "stream";
        }
    }

    /// A value that the store cannot hold.
    ///
    /// @param type its description, such as "hash with field expiry"
    record Unsupported(String type) implements RdbValue {
        /// A value that cannot be read.
        public static Unsupported of(RdbException cause) {
            return new Unsupported("value that " + cause.getMessage());
        }
    }

    /// A field of a hash.
    record Field(Bytes name, Bytes value) {}

    /// A member of a sorted set.
    record Scored(Bytes member, double score) {
        /// Reads a score as Redis writes it.
        ///
        /// @throws NumberFormatException if the text is no number
        public static Scored parse(Bytes member, Bytes score) {
            String text = score.toUtf8();
            return new Scored(
                    member,
                    switch (text) {
                        case "inf", "+inf" -> Double.POSITIVE_INFINITY;
                        case "-inf" -> Double.NEGATIVE_INFINITY;
                        default -> Double.parseDouble(text);
                    });
        }

        /// The score as an argument of `ZADD`.
        public String scoreText() {
            return Double.toString(score).replace("Infinity", "inf");
        }
    }

    /// The ID of a stream's entry; both parts are unsigned.
    record EntryId(long millis, long sequence) implements Comparable<EntryId> {
        /// The ID below all entries.
        public static final EntryId ZERO = new EntryId(0, 0);

        /// Reads an ID such as `5-1`.
        public static EntryId parse(String text) {
            int dash = text.indexOf('-');
            return new EntryId(
                    Long.parseUnsignedLong(text.substring(0, dash)),
                    Long.parseUnsignedLong(text.substring(dash + 1)));
        }

        @Override
        public int compareTo(EntryId other) {
            return millis == other.millis
                    ? Long.compareUnsigned(sequence, other.sequence)
                    : Long.compareUnsigned(millis, other.millis);
        }

        @Override
        public String toString() {
            return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
        }
    }

    /// An entry of a stream.
    ///
    /// @param content names and values in turn; a name may be repeated
    record Entry(EntryId id, List<Bytes> content) {}

    /// A consumer group.
    ///
    /// @param readCount number of entries that it has read; -1 if unknown
    record Group(Bytes name, EntryId delivered, long readCount, List<Consumer> consumers) {}

    /// A consumer of a group.
    ///
    /// @param pending in the order of their IDs
    record Consumer(Bytes name, long seenMillis, List<Pending> pending) {}

    /// An entry that was delivered and not acknowledged. Its content may have been deleted.
    record Pending(EntryId id, long deliveredMillis, long deliveryCount) {}
}
