package dev.quorate.internal.node.snapshot;

import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Request for a snapshot, from one node to another.
///
/// ```text
/// format:1 (1)  group:8  index:8  sha256:32      little-endian
/// ```
///
/// @param index the last entry whose effects the snapshot contains; informational, the digest
///   decides
/// @param sha256 of its content
record SnapshotRequest(GroupId group, long index, Bytes sha256) {
    private static final byte FORMAT = 1;
    private static final int BYTES = 1 + 8 + 8 + SnapshotMeta.DIGEST_BYTES;

    static SnapshotRequest of(GroupId group, SnapshotMeta meta) {
        return new SnapshotRequest(group, meta.index(), meta.sha256());
    }

    Bytes encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.put(FORMAT).putLong(group.value()).putLong(index);
        sha256.writeTo(out);
        return Bytes.wrap(out.array());
    }

    /// Decodes a request.
    ///
    /// @throws IllegalArgumentException if it has another format
    static SnapshotRequest decode(Bytes request) {
        if (request.length() != BYTES || request.at(0) != FORMAT) {
            throw new IllegalArgumentException("not a snapshot request");
        }
        ByteBuffer in = request.asBuffer().order(ByteOrder.LITTLE_ENDIAN);
        in.get();
        GroupId group = new GroupId(in.getLong());
        long index = in.getLong();
        return new SnapshotRequest(group, index, Bytes.read(in, SnapshotMeta.DIGEST_BYTES));
    }
}
