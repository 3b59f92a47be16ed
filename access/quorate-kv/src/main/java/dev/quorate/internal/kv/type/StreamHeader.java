package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;

/// What the row of a stream's key contains. A stream may be empty.
///
/// @param stamp names the rows of its entries and groups
/// @param first name of the first entry; [StreamId#ZERO] for none
/// @param last greatest name that an entry has had
/// @param deleted greatest name of an entry that was deleted, other than by trimming
/// @param added number of entries that were ever added
/// @param groups number of groups that were ever created; the next one gets this number
record StreamHeader(
        long stamp,
        long entries,
        StreamId first,
        StreamId last,
        StreamId deleted,
        long added,
        long groups) {

    /// Stands for an unknown number of read entries.
    static final long UNKNOWN = -1;

    static StreamHeader empty(long stamp) {
        return new StreamHeader(stamp, 0, StreamId.ZERO, StreamId.ZERO, StreamId.ZERO, 0, 0);
    }

    static StreamHeader of(Cell cell) {
        ByteBuffer in = cell.value().asBuffer();
        return new StreamHeader(
                in.getLong(),
                in.getLong(),
                StreamId.read(in),
                StreamId.read(in),
                StreamId.read(in),
                in.getLong(),
                in.getLong());
    }

    Cell cell(long expiryMicros) {
        ByteBuffer out = ByteBuffer.allocate(Cell.STREAM_BYTES).putLong(stamp).putLong(entries);
        first.writeTo(out);
        last.writeTo(out);
        deleted.writeTo(out);
        out.putLong(added).putLong(groups);
        return new Cell(Cell.STREAM, Bytes.wrap(out.array()), expiryMicros);
    }

    /// With another number of entries.
    ///
    /// @param newFirst name of the first one; ignored if there is none
    StreamHeader holding(long count, StreamId newFirst) {
        StreamId start = count == 0 ? StreamId.ZERO : newFirst;
        return new StreamHeader(stamp, count, start, last, deleted, added, groups);
    }

    /// After an entry was added.
    StreamHeader added(StreamId id) {
        return new StreamHeader(stamp, entries, first, id, deleted, added + 1, groups);
    }

    /// After some entries were deleted.
    ///
    /// @param greatest of their names
    StreamHeader deleted(StreamId greatest) {
        StreamId newest = greatest.isAfter(deleted) ? greatest : deleted;
        return new StreamHeader(stamp, entries, first, last, newest, added, groups);
    }

    /// With other numbers, as `XSETID` sets them.
    StreamHeader with(StreamId newLast, StreamId newDeleted, long newAdded) {
        return new StreamHeader(stamp, entries, first, newLast, newDeleted, newAdded, groups);
    }

    /// After a group was created.
    StreamHeader withNewGroup() {
        return new StreamHeader(stamp, entries, first, last, deleted, added, groups + 1);
    }

    /// Whether an entry after `id` was deleted, so that the entries there cannot be counted by
    /// their order.
    boolean hasGapsAfter(StreamId id) {
        return entries > 0
                && !deleted.equals(StreamId.ZERO)
                && first.compareTo(deleted) <= 0
                && id.compareTo(deleted) <= 0;
    }

    /// How many entries were ever added up to an entry, as far as that follows from the header;
    /// otherwise [#UNKNOWN].
    long addedUpTo(StreamId id) {
        if (added == 0) {
            return 0;
        }
        int toLast = id.compareTo(last);
        if (toLast == 0 || (entries == 0 && toLast < 0)) {
            return added;
        }
        boolean isCounted = deleted.equals(StreamId.ZERO) || deleted.compareTo(first) < 0;
        int toFirst = id.compareTo(first);
        if (toLast > 0 || toFirst > 0 || !isCounted) {
            return UNKNOWN;
        }
        return added - entries + (toFirst == 0 ? 1 : 0);
    }
}
