package dev.quorate.internal.storage.snapshot;

import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;

/// Snapshot that is being fetched from another node. Used by one thread.
public final class IncomingSnapshot implements AutoCloseable {
    private final SnapshotStore store;
    private final GroupId group;
    private final SnapshotMeta meta;
    private final SnapshotName name;
    private final ChunkWriter writer;
    private boolean over;

    IncomingSnapshot(
            SnapshotStore store,
            GroupId group,
            SnapshotMeta meta,
            SnapshotName name,
            ChunkWriter writer) {
        this.store = store;
        this.group = group;
        this.meta = meta;
        this.name = name;
        this.writer = writer;
    }

    /// Content bytes received so far: the offset at which the fetch continues.
    public long offset() {
        return writer.bytes();
    }

    /// Whether all bytes were received.
    public boolean isComplete() {
        return writer.bytes() == meta.sizeBytes();
    }

    /// Appends to the content.
    ///
    /// @throws IllegalArgumentException if the content exceeds the announced size
    /// @throws Disk.DiskFull if there is no room; received bytes are kept, retry later
    public void write(byte[] content, int from, int length) {
        requireOpen();
        if (length > meta.sizeBytes() - writer.bytes()) {
            throw new IllegalArgumentException(
                    "%s: content exceeds the announced %d bytes"
                            .formatted(group, meta.sizeBytes()));
        }
        writer.write(content, from, length);
    }

    /// Verifies the snapshot and makes it durable: [SnapshotStore#reader] opens it from now on.
    ///
    /// @throws SnapshotUnavailable if its digest is not the announced one; the snapshot is deleted
    /// @throws Disk.DiskFull if there is no room; received bytes are kept, retry later
    public void finish() {
        requireOpen();
        if (!isComplete()) {
            throw new IllegalStateException(
                    "%s: incomplete snapshot, %d of %d bytes received"
                            .formatted(group, writer.bytes(), meta.sizeBytes()));
        }
        Bytes sha256 = writer.finish();
        over = true;
        if (!sha256.equals(meta.sha256())) {
            store.discard(name);
            throw new SnapshotUnavailable(
                    "%s: the digest of the snapshot at %s differs from the announced one"
                            .formatted(group, meta.position()));
        }
        store.finished(name, SnapshotName.received(group, meta), meta.sizeBytes());
    }

    /// Ends this attempt; received bytes are kept, and [SnapshotStore#stage] continues with them.
    @Override
    public void close() {
        over = true;
        store.closed(name);
    }

    private void requireOpen() {
        if (over) {
            throw new IllegalStateException("the snapshot was finished or closed");
        }
    }
}
