package dev.quorate.internal.node.directory;

import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.lane.MetadataStore;
import dev.quorate.internal.storage.Disk.StorageFailure;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;
import dev.quorate.types.ReplicaId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The file with group 0's state: replica (8 bytes), term (8), index (8), log time (8), length (4),
/// state; within a [CheckedFile]. Replaced atomically.
public final class MetadataFile implements MetadataStore {
    private static final String MAGIC = "QRMETA01";

    private final Path file;

    /// Names the file, which need not exist yet.
    public MetadataFile(Path file) {
        this.file = file;
    }

    /// Replaces the saved state durably.
    ///
    /// @throws dev.quorate.internal.lane.NoSpace if the disk is full
    /// @throws StorageFailure if writing fails, or the state is longer than [#STATE_BYTES_MAX]
    @Override
    public void save(MetadataSnapshot kept) {
        if (kept.state().length() > STATE_BYTES_MAX) {
            throw new StorageFailure(
                    "the state has "
                            + kept.state().length()
                            + " bytes; the maximum is "
                            + STATE_BYTES_MAX);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        try {
            out.writeLong(kept.replica().value());
            out.writeLong(kept.position().term());
            out.writeLong(kept.position().index());
            out.writeLong(kept.stampMicros());
            Fields.write(kept.state(), out);
            CheckedFile.write(file, MAGIC, bytes.toByteArray());
        } catch (IOException failure) {
            throw CheckedFile.writeFailed(file, failure);
        }
    }

    /// The saved state; null if there is none.
    ///
    /// @throws StartRefused if the file is invalid; the message names it
    public @Nullable MetadataSnapshot load() {
        if (!Files.exists(file)) {
            return null;
        }
        return CheckedFile.parse(
                file,
                CheckedFile.read(file, MAGIC),
                in -> {
                    ReplicaId replica = new ReplicaId(in.readLong());
                    LogPosition position = new LogPosition(in.readLong(), in.readLong());
                    long stampMicros = in.readLong();
                    Bytes state = Fields.read(in);
                    return new MetadataSnapshot(replica, position, stampMicros, state);
                });
    }

    /// Deletes the saved state.
    ///
    /// @throws StorageFailure if that fails
    @Override
    public void delete() {
        try {
            DurableFiles.delete(file);
        } catch (IOException failure) {
            throw new StorageFailure("cannot delete " + file + ": " + failure, failure);
        }
    }
}
