package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Entries of streams for one answer, as far as there is room.
final class StreamEntries {
    /// Content of an entry that does not exist any more.
    static final Bytes NONE = StreamRows.content(List.of());

    /// Size of a name and of the sequences around an entry.
    private static final long ENTRY_BYTES = 5 * Reply.HEADER_BYTES;

    private static final long PART_BYTES = Reply.HEADER_BYTES - Integer.BYTES;

    private final long bytesMax;
    private long bytes;
    private int count;

    StreamEntries(Semantics semantics) {
        bytesMax = semantics.replyBytesMax();
    }

    /// Whether an entry has room, which is then used.
    boolean hasRoom(Bytes content) {
        // the content begins with the number of its parts
        long size = ENTRY_BYTES + content.length() + content.asBuffer().getInt() * PART_BYTES;
        if (bytes + size > bytesMax || count == Semantics.MOVED_MAX) {
            return false;
        }
        bytes += size;
        count++;
        return true;
    }

    /// Refuses a command whose answer must be complete.
    void require(Bytes content) {
        if (!hasRoom(content)) {
            throw new LimitExceeded(
                    "ERR the answer exceeds "
                            + bytesMax
                            + " bytes or "
                            + Semantics.MOVED_MAX
                            + " entries: use COUNT");
        }
    }

    static Reply reply(StreamId id, Bytes content) {
        List<Reply> parts = Elements.bulks(StreamRows.fieldsAndValues(content));
        return Reply.list(id.reply(), new Reply.Sequence(parts));
    }

    /// The entries in a range, in their order or from the last to the first.
    ///
    /// @param last inclusive
    /// @param most 0 for no limit
    List<Reply> range(
            StreamRows rows, StreamId first, StreamId last, long most, boolean isBackward) {
        List<Reply> found = new ArrayList<>();
        StreamRows.EntryVisitor visitor =
                (id, content) -> {
                    require(content);
                    found.add(reply(id, content));
                    return found.size() != most;
                };
        if (isBackward) {
            rows.visitEntriesBack(first, last, visitor);
        } else {
            rows.visitEntries(first, last, visitor);
        }
        return found;
    }
}
