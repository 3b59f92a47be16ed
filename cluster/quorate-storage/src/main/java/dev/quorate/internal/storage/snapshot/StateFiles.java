package dev.quorate.internal.storage.snapshot;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.internal.storage.Disk;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A [StateStore] on a disk: one file per group, in the format of snapshots
/// (`docs/formats/snapshot.md`). The name holds position and size, so renaming the file replaces
/// state and index as one unit (rule R3).
///
/// Thread-safe: a lock guards changes of the files' names; content is written outside of it.
public final class StateFiles implements StateStore {
    private final Disk disk;
    private final Executor background;
    private final ConcurrentSkipListMap<GroupId, StateName> files = new ConcurrentSkipListMap<>();
    // groups with a running save, and its number: a deletion removes the entry
    private final TreeMap<GroupId, Long> saving = new TreeMap<>();
    private long saves;
    private final ConcurrentSkipListMap<GroupId, String> troubles = new ConcurrentSkipListMap<>();
    private volatile BiConsumer<GroupId, Throwable> failures = (_, _) -> {};
    private volatile boolean closed;

    private StateFiles(Disk disk, Executor background) {
        this.disk = disk;
        this.background = background;
    }

    /// Opens the store; deletes unfinished files and those of other groups.
    ///
    /// @param hosted groups with a replica on this node
    /// @param background runs [#begin]'s writes
    /// @throws Disk.StorageFailure if the disk reports an error
    public static StateFiles open(Disk disk, Collection<GroupId> hosted, Executor background) {
        StateFiles store = new StateFiles(disk, background);
        for (String file : disk.list()) {
            StateName name = StateName.parse(file);
            if (name != null && hosted.contains(name.group())) {
                store.adopt(name);
            } else if (name != null || file.endsWith(StateName.WRITING)) {
                disk.delete(file);
            }
        }
        disk.forceNames();
        return store;
    }

    /// Opens the store of a stopped node for reading; deletes nothing.
    public static StateFiles readOnly(Disk disk) {
        StateFiles store = new StateFiles(disk, Runnable::run);
        store.stop();
        for (String file : disk.list()) {
            StateName name = StateName.parse(file);
            if (name != null) {
                store.files.merge(
                        name.group(), name, (a, b) -> a.at().compareTo(b.at()) > 0 ? a : b);
            }
        }
        return store;
    }

    /// Keeps the newer of two files: a crash between a rename and the deletion leaves both.
    private void adopt(StateName name) {
        StateName other = files.get(name.group());
        if (other != null) {
            boolean isNewer = name.at().compareTo(other.at()) > 0;
            disk.delete((isNewer ? other : name).file());
            if (!isNewer) {
                return;
            }
        }
        files.put(name.group(), name);
    }

    @Override
    public @Nullable Saved saved(GroupId group) {
        StateName name = files.get(group);
        return name == null ? null : new Saved(name.at(), name.stampMicros(), name.sizeBytes());
    }

    @Override
    public SnapshotExchange.Content open(GroupId group) {
        StateName name = files.get(group);
        if (name == null) {
            throw new SnapshotUnavailable("no state of " + group + " is saved");
        }
        SnapshotReader reader = new SnapshotReader(disk, name.file(), name.sizeBytes(), 0);
        return new SnapshotExchange.Content() {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                return reader.read(bytes, offset, length);
            }

            @Override
            public void close() {
                // the reader has no resources to release
            }
        };
    }

    @Override
    public boolean begin(GroupId group, LogPosition at, long stampMicros, Checkpoint state) {
        long number = start(group);
        if (number == 0) {
            state.close();
            return false;
        }
        background.execute(() -> {
            try {
                write(number, group, at, stampMicros, state);
            } catch (RuntimeException failure) {
                // the previous state remains, and the log keeps every entry after it
                failed(group, failure);
            }
        });
        return true;
    }

    /// Sets the listener for failures of background saves.
    public void onFailure(BiConsumer<GroupId, Throwable> listener) {
        failures = listener;
    }

    private void failed(GroupId group, RuntimeException failure) {
        if (!(failure instanceof CancellationException)) {
            troubles.put(
                    group,
                    "the state of %s cannot be saved, so its log grows: %s"
                            .formatted(group, failure.getMessage()));
            failures.accept(group, failure);
        }
    }

    private synchronized long start(GroupId group) {
        if (closed || saving.containsKey(group)) {
            return 0;
        }
        saving.put(group, ++saves);
        return saves;
    }

    @Override
    public void replace(GroupId group, LogPosition at, long stampMicros, Checkpoint state) {
        long number;
        synchronized (this) {
            // a save that is still running has an older state and is cancelled
            saving.put(group, ++saves);
            number = saves;
        }
        write(number, group, at, stampMicros, state);
    }

    /// @throws StorageFull if the disk is full
    private void write(
            long number, GroupId group, LogPosition at, long stampMicros, Checkpoint state) {
        String fresh = StateName.writing(group, number);
        try (state) {
            state.verify();
            ChunkWriter writer = ChunkWriter.begin(disk, fresh, group);
            state.writeTo((bytes, from, length) -> {
                if (closed || !isCurrent(group, number)) {
                    throw new CancellationException("saving was cancelled");
                }
                writer.write(bytes, from, length);
            });
            long sizeBytes = writer.bytes();
            var _ = writer.finish();
            finished(number, fresh, new StateName(group, at, stampMicros, sizeBytes));
        } catch (Disk.DiskFull full) {
            throw new StorageFull(String.valueOf(full.getMessage()), full);
        } finally {
            end(group, number, fresh);
        }
    }

    private synchronized boolean isCurrent(GroupId group, long number) {
        return saving.getOrDefault(group, 0L) == number;
    }

    private synchronized void finished(long number, String fresh, StateName name) {
        if (!isCurrent(name.group(), number)) {
            return;
        }
        disk.rename(fresh, name.file());
        disk.forceNames();
        StateName old = files.put(name.group(), name);
        troubles.remove(name.group());
        if (old != null && !old.equals(name)) {
            disk.delete(old.file());
        }
    }

    private synchronized void end(GroupId group, long number, String fresh) {
        saving.remove(group, number);
        if (disk.size(fresh) >= 0) {
            disk.delete(fresh);
        }
    }

    @Override
    public synchronized void delete(GroupId group) {
        saving.remove(group);
        troubles.remove(group);
        StateName name = files.remove(group);
        if (name != null) {
            disk.delete(name.file());
            disk.forceNames();
        }
    }

    @Override
    public String trouble() {
        Map.Entry<GroupId, String> first = troubles.firstEntry();
        return first == null ? "" : first.getValue();
    }

    @Override
    public boolean hasFailed(GroupId group) {
        return troubles.containsKey(group);
    }

    /// Cancels running saves and refuses new ones. The caller waits for the background threads.
    public void stop() {
        closed = true;
    }
}
