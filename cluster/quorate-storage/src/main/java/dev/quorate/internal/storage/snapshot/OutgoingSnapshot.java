package dev.quorate.internal.storage.snapshot;

import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;

/// Snapshot that is being taken from a state machine of this node. Used by one thread.
public final class OutgoingSnapshot implements AutoCloseable {
    private final SnapshotStore store;
    private final GroupId group;
    private final SnapshotName name;
    private final ChunkWriter writer;
    private boolean over;

    OutgoingSnapshot(SnapshotStore store, GroupId group, SnapshotName name, ChunkWriter writer) {
        this.store = store;
        this.group = group;
        this.name = name;
        this.writer = writer;
    }

    /// A completed snapshot.
    ///
    /// @param sizeBytes length of the content
    /// @param sha256 digest of the content; the store opens the snapshot by it
    public record Taken(long sizeBytes, Bytes sha256) {}

    /// Appends to the content.
    ///
    /// @throws Disk.DiskFull if there is no room; close this and retry later
    public void write(byte[] content, int from, int length) {
        requireOpen();
        store.reserve(name, SnapshotFormat.fileBytes(writer.bytes() + length));
        writer.write(content, from, length);
    }

    /// Makes the snapshot durable and available.
    ///
    /// @throws Disk.DiskFull if there is no room; close this and retry later
    public Taken finish() {
        requireOpen();
        long sizeBytes = writer.bytes();
        Bytes sha256 = writer.finish();
        over = true;
        store.finished(name, SnapshotName.outgoing(group, sha256), sizeBytes);
        return new Taken(sizeBytes, sha256);
    }

    /// Deletes the snapshot, unless it was finished.
    @Override
    public void close() {
        if (!over) {
            over = true;
            store.discard(name);
        }
    }

    private void requireOpen() {
        if (over) {
            throw new IllegalStateException("the snapshot was finished or closed");
        }
    }
}
