package dev.quorate.internal.node.snapshot;

import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.storage.Disk.DiskFull;
import dev.quorate.internal.storage.Disk.StorageFailure;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.internal.storage.snapshot.SnapshotStore;
import dev.quorate.node.directory.StartRefused;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// The open snapshot store and the lock on its directory.
///
/// @param disk unlocks the directory when it is closed
/// @param probing whether a test write is running after a disk failure
public record OpenSnapshots(SnapshotStore store, FileDisk disk, AtomicBoolean probing) {
    private static final String PROBE = "probe";
    private static final long PROBE_NANOS = Duration.ofSeconds(1).toNanos();

    /// Opens the store in a directory.
    ///
    /// @param replicas replicas found in the journal: a snapshot that is being installed is kept
    /// @throws StartRefused if the directory is in use or cannot be read
    public static OpenSnapshots open(
            Path directory, long budgetBytes, List<StoredReplica> replicas) {
        FileDisk disk = null;
        try {
            disk = FileDisk.ofReplaceable(directory);
            return new OpenSnapshots(
                    SnapshotStore.open(disk, budgetBytes, replicas), disk, new AtomicBoolean());
        } catch (StorageFailure failure) {
            if (disk != null) {
                disk.close();
            }
            throw new StartRefused(
                    "the snapshots in " + directory + " cannot be opened: " + failure.getMessage(),
                    failure);
        }
    }

    public void close() {
        disk.close();
    }

    /// Why snapshots cannot be written; empty if they can. After a failure, test writes run until
    /// one succeeds, since the next snapshot may be far off. Any thread; does not block.
    public String trouble() {
        String why = disk.trouble();
        if (why.isEmpty()) {
            return "";
        }
        if (probing.compareAndSet(false, true)) {
            Thread.ofVirtual().name("quorate-probe").start(this::probe);
        }
        return "snapshots cannot be written: " + why;
    }

    private void probe() {
        try {
            disk.extend(PROBE, 0, ByteBuffer.wrap(new byte[] {1}));
            disk.force(PROBE);
            disk.delete(PROBE);
        } catch (StorageFailure | DiskFull _) {
            LockSupport.parkNanos(this, PROBE_NANOS); // disk.trouble() has the reason
        }
        probing.set(false);
    }
}
