package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Value and expiry of a key.
///
/// @param kind [#STRING], [#PAGED_STRING] or that of a collection
/// @param value a string; or, for a collection, its stamp and number of elements, which have their
///   own rows; for a list also the position of the first one, for a stream its header, and for a
///   small hash its [FieldOrder]; for a paged string, its stamp and length
/// @param expiryMicros log time at which the key expires; [#NEVER] for none
public record Cell(byte kind, Bytes value, long expiryMicros) {
    public static final long NEVER = Long.MAX_VALUE;
    public static final byte STRING = 1;
    public static final byte HASH = 2;
    public static final byte LIST = 3;
    public static final byte SET = 4;
    public static final byte SORTED_SET = 5;
    public static final byte STREAM = 6;

    /// A long string, stored like a collection whose elements are its [StringPages].
    public static final byte PAGED_STRING = 7;

    /// By kind.
    private static final List<Bytes> TYPES =
            Stream.of("none", "string", "hash", "list", "set", "zset", "stream", "string")
                    .map(Bytes::utf8)
                    .toList();

    private static final int HEADER_BYTES = 9;
    static final int COLLECTION_BYTES = 2 * Long.BYTES;
    private static final int LIST_BYTES = 3 * Long.BYTES;

    /// The header of a stream: four numbers, and three entry ids of two numbers each.
    public static final int STREAM_BYTES = 10 * Long.BYTES;

    /// A string.
    public Cell(Bytes value, long expiryMicros) {
        this(STRING, value, expiryMicros);
    }

    /// A hash.
    ///
    /// @param stamp see [Keyspace#newStamp]: distinguishes its fields from those of other hashes
    public static Cell hash(long stamp, long fields, long expiryMicros) {
        return collection(HASH, stamp, fields, expiryMicros);
    }

    /// A collection other than a list, as [#hash].
    public static Cell collection(byte kind, long stamp, long elements, long expiryMicros) {
        ByteBuffer value = ByteBuffer.allocate(COLLECTION_BYTES).putLong(stamp).putLong(elements);
        return new Cell(kind, Bytes.wrap(value.array()), expiryMicros);
    }

    /// A string whose bytes are in [StringPages].
    public static Cell paged(long stamp, int length, long expiryMicros) {
        return collection(PAGED_STRING, stamp, length, expiryMicros);
    }

    /// A list, whose elements have consecutive positions.
    public static Cell list(long stamp, long elements, long first, long expiryMicros) {
        ByteBuffer value = ByteBuffer.allocate(LIST_BYTES);
        value.putLong(stamp).putLong(elements).putLong(first);
        return new Cell(LIST, Bytes.wrap(value.array()), expiryMicros);
    }

    /// The same collection with another number of elements.
    public Cell ofSize(long elements) {
        return with(Long.BYTES, elements);
    }

    /// The same collection with elements of its own.
    public Cell withStamp(long stamp) {
        return with(0, stamp);
    }

    private Cell with(int position, long number) {
        byte[] changed = value.toByteArray();
        ByteBuffer.wrap(changed).putLong(position, number);
        return new Cell(kind, Bytes.wrap(changed), expiryMicros);
    }

    /// Names the rows in which a sorted set has its members by score.
    public Cell byScore() {
        return collection(kind, stamp() + 1, fields(), expiryMicros);
    }

    /// Names the rows whose order gives the elements their positions.
    public Cell ordered() {
        return kind == SORTED_SET ? byScore() : this;
    }

    /// Names the rows of the [RankIndex].
    public Cell index() {
        return collection(kind, indexStamp(stamp()), fields(), expiryMicros);
    }

    /// The stamp of a collection's index. No collection has this bit before the year 2112.
    public static long indexStamp(long stamp) {
        return stamp ^ (1L << 62);
    }

    /// Whether this is a collection of a type and size that can have rows under [#index].
    public boolean mayHaveIndex() {
        return (kind == HASH || kind == SET || kind == SORTED_SET)
                && fields() > RankIndex.UNINDEXED_MAX;
    }

    /// Whether the key exists and has another type than string.
    public static boolean isNoString(@Nullable Cell cell) {
        return cell != null && cell.kind != STRING && !cell.isPaged();
    }

    public boolean isPaged() {
        return kind == PAGED_STRING;
    }

    /// Length of a string of either kind.
    public int length() {
        return isPaged() ? Math.toIntExact(value.longAt(Long.BYTES)) : value.length();
    }

    public boolean isHash() {
        return kind == HASH;
    }

    /// Whether it has elements in rows of their own, as a paged string has, too.
    public boolean isCollection() {
        return kind != STRING;
    }

    /// Position of the first element of a list.
    public long first() {
        return value.longAt(COLLECTION_BYTES);
    }

    /// Stamp of a collection.
    public long stamp() {
        return value.longAt(0);
    }

    /// Number of elements of a collection; or of pages of a string, also those without a row.
    public long fields() {
        return isPaged() ? StringPages.count(length()) : value.longAt(Long.BYTES);
    }

    /// The same value with another expiry.
    public Cell expiringAt(long micros) {
        return new Cell(kind, value, micros);
    }

    public boolean liveAt(long micros) {
        return expiryMicros > micros;
    }

    public boolean expires() {
        return expiryMicros != NEVER;
    }

    /// The type, as in `TYPE`.
    public Bytes type() {
        return TYPES.get(kind);
    }

    /// Whether the key of a row has not expired by `micros`.
    public static boolean isLive(Bytes row, long micros) {
        return row.longAt(1) > micros;
    }

    /// The type of the value in a row.
    public static Bytes typeOf(Bytes row) {
        return TYPES.get(row.at(0));
    }

    public Bytes encode() {
        ByteBuffer row = ByteBuffer.allocate(HEADER_BYTES + value.length());
        row.put(kind).putLong(expiryMicros);
        value.writeTo(row);
        return Bytes.wrap(row.array());
    }

    public static Cell decode(Bytes row) {
        if (!isKnown(row)) {
            throw new IllegalStateException(
                    "a data row of " + row.length() + " bytes is not one of this version");
        }
        ByteBuffer in = row.asBuffer().position(1);
        long expiryMicros = in.getLong();
        return new Cell(row.at(0), Bytes.read(in, in.remaining()), expiryMicros);
    }

    public static boolean isKnown(Bytes row) {
        int valueBytes = row.length() - HEADER_BYTES;
        return valueBytes >= 0
                && switch (row.at(0)) {
                    case STRING -> true;
                    case HASH ->
                            valueBytes == COLLECTION_BYTES
                                    || (valueBytes > COLLECTION_BYTES
                                            && valueBytes - COLLECTION_BYTES
                                                    == Integer.BYTES
                                                            * row.longAt(
                                                                    HEADER_BYTES + Long.BYTES));
                    case SET, SORTED_SET, PAGED_STRING -> valueBytes == COLLECTION_BYTES;
                    case LIST -> valueBytes == LIST_BYTES;
                    case STREAM -> valueBytes == STREAM_BYTES;
                    default -> false;
                };
    }

    /// The name of the element at a position of a list.
    public static Bytes listElement(long position) {
        // so that negative positions sort first
        return Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(position ^ Long.MIN_VALUE).array());
    }
}
