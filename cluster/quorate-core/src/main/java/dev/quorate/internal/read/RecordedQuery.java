package dev.quorate.internal.read;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;

/// Asks one replica of a group of the store for the changes that it has recorded since an
/// `ArchiveTick`. The reply is a [Page].
///
/// @param replica the node to which the query is sent
/// @param afterMicros earlier changes, and those of this time, are left out
/// @param recording that of the last page from this node; for another one, `from` is ignored
/// @param from position in the recording, from an earlier page
/// @param bytesMax approximate size of the reply
/// @param acceptsPart whether the page's closed time is about its own rows, so that a reader with a
///   backlog can stop after any page.
/// @param to position before which the page ends at the latest
public record RecordedQuery(
        NodeId replica,
        long afterMicros,
        long recording,
        long from,
        int bytesMax,
        boolean acceptsPart,
        long to)
        implements GroupQuery {
    /// No end.
    public static final long ALL = Long.MAX_VALUE;

    private static final long HEARTBEAT = -1;

    /// The query whose reply is an `ArchiveHeartbeat` instead.
    public static RecordedQuery ofHeartbeat(NodeId replica) {
        return new RecordedQuery(replica, 0, 0, 0, 0, /* acceptsPart= */ true, HEARTBEAT);
    }

    /// See [#ofHeartbeat].
    public boolean isOfHeartbeat() {
        return to == HEARTBEAT;
    }

    /// A query of a reader that reads all pages.
    public RecordedQuery(
            NodeId replica, long afterMicros, long recording, long from, int bytesMax) {
        this(replica, afterMicros, recording, from, bytesMax, /* acceptsPart= */ false, ALL);
    }

    /// Recorded changes.
    ///
    /// @param recording log index at which the recording began
    /// @param completeAfterMicros it has all changes after this time; [Long#MAX_VALUE] for no time
    /// @param isFromFirstMove whether it lacks no change since the group has first received a
    ///   vShard
    /// @param next position after the last row here
    /// @param end position of the next row that will be written
    /// @param rows see `RowChange.list`
    /// @param appliedMicros log time of the last applied entry
    /// @param closedMicros rows from `end` on have a later time (rule R33); from `next` on, if the
    ///   query accepts a part
    public record Page(
            long recording,
            long completeAfterMicros,
            boolean isFromFirstMove,
            long next,
            long end,
            Bytes rows,
            long appliedMicros,
            long closedMicros) {
        /// The reply of a replica that does not record.
        public static final Page NONE = new Page(0, Long.MAX_VALUE, false, 0, 0, Bytes.EMPTY, 0, 0);

        /// Encodes the reply.
        public Bytes encode() {
            BytesWriter out =
                    new BytesWriter()
                            .i64(recording)
                            .i64(completeAfterMicros)
                            .u8(isFromFirstMove ? 1 : 0);
            return out.i64(next).i64(end).bytes(rows).i64(appliedMicros).i64(closedMicros).finish();
        }

        /// Decodes a reply.
        public static Page decode(Bytes reply) {
            BytesReader in = new BytesReader(reply);
            return new Page(
                    in.i64(),
                    in.i64(),
                    in.below(2) == 1,
                    in.i64(),
                    in.i64(),
                    in.bytes(),
                    in.i64(),
                    in.i64());
        }
    }

    BytesWriter writeTo(BytesWriter out) {
        out.i64(replica.value()).i64(afterMicros).i64(recording).i64(from).i32(bytesMax);
        if (to != ALL) {
            return out.u8(acceptsPart ? 1 : 0).i64(to);
        }
        return acceptsPart ? out.u8(1) : out;
    }

    static RecordedQuery read(BytesReader in) {
        return new RecordedQuery(
                new NodeId(in.i64()),
                in.i64(),
                in.i64(),
                in.i64(),
                in.i32(),
                in.hasMore() && in.below(2) == 1,
                in.hasMore() ? in.i64() : ALL);
    }
}
