package dev.quorate.internal.storage.snapshot;

import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.snapshot.SnapshotName.Stage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Snapshots on a node's disk: those that this node has written for others to fetch, and those that
/// it has fetched and not installed yet. Content is streamed; a stream holds one chunk in memory.
///
/// After a restart written snapshots are deleted, because their requests are lost. Partly fetched
/// ones are kept, and [#stage] of the same snapshot resumes them. Those that are not in use are
/// deleted when space is needed.
///
/// Thread-safe: a lock guards the table of files; content is read and written outside of it.
public final class SnapshotStore {
    private final Disk disk;
    private final long budgetBytes;
    private final TreeMap<String, Stored> files = new TreeMap<>();
    private long usedBytes;
    private long written;

    /// State of a file.
    private static final class Stored {
        final SnapshotName name;
        long reservedBytes;
        long contentBytes;
        boolean inUse;
        boolean unwanted;

        Stored(SnapshotName name, long reservedBytes) {
            this.name = name;
            this.reservedBytes = reservedBytes;
        }
    }

    private SnapshotStore(Disk disk, long budgetBytes) {
        this.disk = disk;
        this.budgetBytes = budgetBytes;
    }

    /// Opens the store and deletes obsolete files. Snapshots are kept if an interrupted
    /// installation ([dev.quorate.internal.raft.Restored#installing()]) or fetch needs them.
    ///
    /// @param disk may contain other files too, which are ignored
    /// @param budgetBytes limit of the size of all snapshots; those needed by an installation are
    ///   kept in any case
    /// @param recovered replicas recovered from the journal
    /// @throws Disk.StorageFailure if the disk reports an error
    public static SnapshotStore open(Disk disk, long budgetBytes, List<StoredReplica> recovered) {
        SnapshotStore store = new SnapshotStore(disk, budgetBytes);
        TreeMap<String, SnapshotMeta> needed = new TreeMap<>();
        for (StoredReplica replica : recovered) {
            SnapshotMeta meta = replica.log().installing();
            if (meta != null) {
                needed.put(SnapshotName.received(replica.replica().group(), meta).file(), meta);
            }
        }
        for (String file : disk.list()) {
            SnapshotName name = SnapshotName.parse(file);
            if (name != null) {
                store.adopt(name, needed.get(file));
            }
        }
        disk.forceNames();
        return store;
    }

    /// Starts to write a snapshot of a group.
    ///
    /// @throws Disk.DiskFull if there is no room
    public OutgoingSnapshot create(GroupId group) {
        SnapshotName name;
        synchronized (this) {
            name = SnapshotName.writing(group, ++written);
            files.put(name.file(), new Stored(name, 0));
        }
        try {
            reserve(name, SnapshotFormat.HEADER_BYTES);
            ChunkWriter writer = ChunkWriter.begin(disk, name.file(), group);
            return new OutgoingSnapshot(this, group, name, writer);
        } catch (Disk.DiskFull full) {
            discard(name);
            throw full;
        }
    }

    /// Opens a complete snapshot, written or fetched by this node, at an offset.
    ///
    /// @throws SnapshotUnavailable if there is none with this digest
    /// @throws IllegalArgumentException if the offset is beyond its end
    public SnapshotReader open(GroupId group, Bytes sha256, long offset) {
        return readerOf(whole(group, sha256), offset);
    }

    private synchronized SnapshotName whole(GroupId group, Bytes sha256) {
        return ofGroup(group, Stage.RECEIVED).stream()
                .map(received -> received.name)
                .filter(name -> name.isOf(sha256))
                .findFirst()
                .orElse(SnapshotName.outgoing(group, sha256));
    }

    /// Deletes the written snapshots of a group.
    public synchronized void release(GroupId group) {
        removeAll(group, Stage.OUTGOING);
    }

    /// Starts or resumes to fetch a snapshot, from [IncomingSnapshot#offset()] on. Other partly
    /// fetched snapshots of the group are deleted.
    ///
    /// @throws IllegalStateException if this snapshot is already being fetched
    /// @throws Disk.DiskFull if there is no room for it
    public IncomingSnapshot stage(GroupId group, SnapshotMeta meta) {
        SnapshotName name = SnapshotName.staging(group, meta);
        long bytes = SnapshotFormat.fileBytes(meta.sizeBytes());
        claim(name);
        try {
            reserve(name, bytes);
            ChunkWriter writer = ChunkWriter.resume(disk, name.file(), group);
            if (writer.bytes() > meta.sizeBytes()) {
                writer = ChunkWriter.begin(disk, name.file(), group);
            }
            return new IncomingSnapshot(this, group, meta, name, writer);
        } catch (Disk.DiskFull full) {
            closed(name);
            throw full;
        }
    }

    /// Whether a snapshot was fetched completely.
    public synchronized boolean holds(GroupId group, SnapshotMeta meta) {
        return files.containsKey(SnapshotName.received(group, meta).file());
    }

    /// Opens a fetched snapshot at its start.
    ///
    /// @throws SnapshotUnavailable if it does not exist
    public SnapshotReader reader(GroupId group, SnapshotMeta meta) {
        return readerOf(SnapshotName.received(group, meta), 0);
    }

    /// Deletes all fetched and partly fetched snapshots of a group.
    public synchronized void drop(GroupId group) {
        removeAll(group, Stage.STAGING);
        removeAll(group, Stage.RECEIVED);
    }

    /// Deletes the partly fetched snapshots that are not in use.
    ///
    /// @return whether no snapshot is left
    public synchronized boolean dropIdle() {
        List.copyOf(files.values()).stream()
                .filter(one -> one.name.stage() == Stage.STAGING && !one.inUse)
                .forEach(this::remove);
        return files.isEmpty();
    }

    /// Bytes used by or reserved for all snapshots.
    public synchronized long usedBytes() {
        return usedBytes;
    }

    // ---- called by streams ---------------------------------------------------------------------

    /// Reserves space for a file of `bytes`.
    synchronized void reserve(SnapshotName name, long bytes) {
        Stored stored = of(name);
        long more = bytes - stored.reservedBytes;
        if (more <= 0) {
            return;
        }
        if (more > budgetBytes - usedBytes) {
            evict(more);
        }
        if (more > budgetBytes - usedBytes) {
            throw new Disk.DiskFull(
                    "no room for %d more bytes of snapshots: %d of %d are in use"
                            .formatted(more, usedBytes, budgetBytes));
        }
        stored.reservedBytes = bytes;
        usedBytes += more;
    }

    /// Gives a complete, forced file its final name, durably.
    synchronized void finished(SnapshotName from, SnapshotName to, long contentBytes) {
        Stored stored = of(from);
        if (stored.unwanted) {
            remove(stored);
            throw new SnapshotUnavailable("the snapshot " + from.file() + " was deleted meanwhile");
        }
        Stored replaced = files.remove(to.file());
        usedBytes -= replaced == null ? 0 : replaced.reservedBytes;
        disk.rename(from.file(), to.file());
        disk.forceNames();
        files.remove(from.file());
        Stored whole = new Stored(to, disk.size(to.file()));
        whole.contentBytes = contentBytes;
        usedBytes += whole.reservedBytes - stored.reservedBytes;
        files.put(to.file(), whole);
    }

    /// Deletes the file.
    synchronized void discard(SnapshotName name) {
        Stored stored = files.get(name.file());
        if (stored != null) {
            remove(stored);
        }
    }

    /// Called when a stream no longer writes to the file.
    synchronized void closed(SnapshotName name) {
        Stored stored = files.get(name.file());
        if (stored == null) {
            return;
        }
        stored.inUse = false;
        long size = disk.size(name.file());
        if (stored.unwanted || size < 0) {
            remove(stored);
        } else {
            usedBytes += size - stored.reservedBytes;
            stored.reservedBytes = size;
        }
    }

    // ---- bookkeeping ---------------------------------------------------------------------------

    private void adopt(SnapshotName name, @Nullable SnapshotMeta needed) {
        switch (name.stage()) {
            case WRITING, OUTGOING -> disk.delete(name.file());
            case STAGING -> keep(name);
            case RECEIVED -> {
                if (needed != null) {
                    keep(name).contentBytes = needed.sizeBytes();
                } else {
                    // the snapshot is complete, but its installation was not recorded: treat it as
                    // a partial fetch
                    SnapshotName again = name.at(Stage.STAGING);
                    disk.rename(name.file(), again.file());
                    keep(again);
                }
            }
        }
    }

    private Stored keep(SnapshotName name) {
        Stored stored = new Stored(name, disk.size(name.file()));
        files.put(name.file(), stored);
        usedBytes += stored.reservedBytes;
        return stored;
    }

    private synchronized void claim(SnapshotName name) {
        Stored stored = files.get(name.file());
        if (stored != null && stored.inUse) {
            throw new IllegalStateException(name.file() + " is being fetched already");
        }
        Stored whole = files.get(name.at(Stage.RECEIVED).file());
        if (whole != null) {
            disk.rename(whole.name.file(), name.file());
            files.remove(whole.name.file());
            stored = new Stored(name, whole.reservedBytes);
            files.put(name.file(), stored);
        }
        for (Stored other : ofGroup(name.group(), Stage.STAGING)) {
            if (!other.name.equals(name)) {
                drop(other);
            }
        }
        if (stored == null) {
            stored = new Stored(name, 0);
            files.put(name.file(), stored);
        }
        stored.inUse = true;
        stored.unwanted = false;
    }

    private SnapshotReader readerOf(SnapshotName name, long offset) {
        long sizeBytes;
        synchronized (this) {
            Stored stored = files.get(name.file());
            if (stored == null) {
                throw new SnapshotUnavailable("no snapshot " + name.file());
            }
            sizeBytes = stored.contentBytes;
        }
        return new SnapshotReader(disk, name.file(), sizeBytes, offset);
    }

    private void evict(long moreBytes) {
        for (Stored stored : new ArrayList<>(files.values())) {
            boolean idle = stored.name.stage() == Stage.STAGING && !stored.inUse;
            if (idle && moreBytes > budgetBytes - usedBytes) {
                remove(stored);
            }
        }
    }

    private void removeAll(GroupId group, Stage stage) {
        ofGroup(group, stage).forEach(this::drop);
    }

    private List<Stored> ofGroup(GroupId group, Stage stage) {
        return files.values().stream()
                .filter(file -> file.name.group().equals(group) && file.name.stage() == stage)
                .toList();
    }

    /// Deletes a file, immediately or when no stream writes to it any more.
    private void drop(Stored stored) {
        if (stored.inUse) {
            stored.unwanted = true;
        } else {
            remove(stored);
        }
    }

    private void remove(Stored stored) {
        files.remove(stored.name.file());
        usedBytes -= stored.reservedBytes;
        if (disk.size(stored.name.file()) >= 0) {
            disk.delete(stored.name.file());
        }
    }

    private Stored of(SnapshotName name) {
        return Objects.requireNonNull(files.get(name.file()), name.file());
    }
}
