package dev.quorate.internal.rows.transfer;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.rows.engine.EngineFailure;
import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.Disk.DiskFull;
import dev.quorate.internal.storage.Disk.StorageFailure;
import dev.quorate.types.GroupId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// File with the whole state of one group, for engines without persistence. A restart loads it
/// (rule R3: the durably applied index of the memory engine is that of the last forced file).
public final class StateFile {
    private static final String PREFIX = "group-";
    private static final String SUFFIX = ".state";
    private static final long SAVE_BYTES_MIN = 1 << 20;

    private final Disk disk;
    private final String file;
    private long savedBytes;
    private long writtenAtSave;

    public StateFile(Disk disk, GroupId group) {
        this.disk = disk;
        file = PREFIX + group.value() + SUFFIX;
    }

    /// Whether the file should be rewritten: the writes since the last time are as large as the
    /// file, which limits the total to about twice the size of all writes.
    ///
    /// @param writtenBytes total size of writes since the state machine was opened
    public boolean isDue(long writtenBytes) {
        return writtenBytes - writtenAtSave >= Math.max(SAVE_BYTES_MIN, savedBytes);
    }

    /// Replaces the file, atomically and durably.
    ///
    /// @param writtenBytes as for [#isDue]
    /// @throws StorageFull if there is no room; the old file is unchanged
    public void save(Checkpoint checkpoint, long writtenBytes) {
        String next = file + ".next";
        try {
            if (disk.size(next) >= 0) {
                disk.delete(next);
            }
            long[] size = {0};
            checkpoint.writeTo((bytes, offset, length) -> {
                disk.extend(next, size[0], ByteBuffer.wrap(bytes, offset, length));
                size[0] += length;
            });
            disk.force(next);
            disk.rename(next, file);
            disk.forceNames();
            savedBytes = size[0];
        } catch (DiskFull full) {
            throw new StorageFull("cannot save " + file + ": " + full.getMessage(), full);
        } catch (StorageFailure e) {
            throw new EngineFailure("cannot save " + file + ": " + e.getMessage(), e);
        }
        writtenAtSave = writtenBytes;
    }

    /// Passes the content to `reader`, if the file exists.
    public void load(Consumer<SnapshotReader> reader) {
        if (disk.size(file) < 0) {
            return;
        }
        long[] at = {0};
        try {
            reader.accept((bytes, offset, length) -> {
                int read = disk.read(file, at[0], ByteBuffer.wrap(bytes, offset, length));
                at[0] += read;
                return read == 0 ? -1 : read;
            });
            savedBytes = disk.size(file);
        } catch (StorageFailure | Disk.Unreadable | IllegalStateException e) {
            throw new EngineFailure("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /// Deletes the file, durably.
    public void delete() {
        try {
            if (disk.size(file) >= 0) {
                disk.delete(file);
                disk.forceNames();
            }
        } catch (StorageFailure e) {
            throw new EngineFailure("cannot delete " + file + ": " + e.getMessage(), e);
        }
    }

    /// Groups that have a file.
    public static List<GroupId> groups(Disk disk) {
        List<GroupId> groups = new ArrayList<>();
        try {
            for (String name : disk.list()) {
                if (name.startsWith(PREFIX) && name.endsWith(SUFFIX)) {
                    String number =
                            name.substring(PREFIX.length(), name.length() - SUFFIX.length());
                    groups.add(new GroupId(Long.parseLong(number)));
                }
            }
        } catch (StorageFailure | NumberFormatException e) {
            throw new EngineFailure("cannot list the state files: " + e.getMessage(), e);
        }
        return groups;
    }
}
