package dev.quorate.admin.backup;

import dev.quorate.backup.RowChange;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.archive.SavedUsers;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.backup.ChangesMissed;
import dev.quorate.node.objects.DirectoryStore;
import dev.quorate.storage.files.DurableFiles;
import dev.quorate.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Checksums;
import dev.quorate.types.ClusterFeature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes changes to a sequence of files before cluster version 5, as `docs/formats/changes.md`
/// describes. One thread owns it.
final class ChangeWriter implements AutoCloseable {
    static final int MAGIC = 0x51434847;
    static final int VERSION = 2;
    static final int CHANGES = 1;
    static final int UNTIL = 2;
    static final int USERS = 3;
    static final int FRAME_BYTES = 1 << 20;
    private static final long FILE_BYTES = 64L << 20;

    private final Path backups;
    private ChangePosition position;
    private FileChannel file;
    private long bytes;

    /// Begins a sequence.
    ///
    /// @param backups the directory for backups
    /// @param creates whether to create it and the one for changes, if they do not exist
    /// @throws BackupFailed if they do not exist otherwise
    ChangeWriter(Path backups, boolean creates) throws IOException {
        this.backups = backups;
        Path directory = ChangePosition.directory(backups);
        if (!Files.isDirectory(directory)) {
            if (!creates) {
                throw missing(backups);
            }
            createDirectory(backups);
        }
        Instant time = Instant.now();
        while (Files.exists(
                new ChangePosition(BackupCatalog.NAME.format(time), 0, 0).path(backups))) {
            time = time.plusSeconds(1);
        }
        position = new ChangePosition(BackupCatalog.NAME.format(time), 0, 0);
        file = create(position, 0);
    }

    static BackupFailed missing(Path backups) {
        return new BackupFailed(
                ChangePosition.directory(backups)
                        + " does not exist any more: mount its disk, or repeat `quorate backup"
                        + " --continuous`");
    }

    /// Creates the directory for changes, unless it exists.
    static void createDirectory(Path backups) throws IOException {
        new DirectoryStore(ChangePosition.directory(backups)).createFolder();
    }

    private ChangeWriter(Path backups, ChangePosition end) throws IOException {
        this.backups = backups;
        position = end;
        file = FileChannel.open(end.path(backups), StandardOpenOption.WRITE);
        try {
            file.truncate(end.offset()).position(end.offset());
        } catch (IOException failed) {
            file.close();
            throw failed;
        }
    }

    /// A writer that continues a sequence, and the time up to which that has all changes.
    record Resumed(ChangeWriter writer, long untilMicros) {}

    /// Continues a sequence after its last complete round; what follows that is removed.
    ///
    /// @return null if it has no round, or is damaged
    static @Nullable Resumed resume(Path backups, String sequence) throws IOException {
        List<ChangePosition> files =
                BackupTargets.list(ChangePosition.directory(backups)).stream()
                        .map(ChangePosition::ofFile)
                        .filter(start -> start != null && start.sequence().equals(sequence))
                        .toList();
        // a file gets its successor only at the start of a round
        for (ChangePosition start : files.reversed().stream().limit(2).toList()) {
            ChangePosition end = null;
            long untilMicros = 0;
            try (ChangeReader in = new ChangeReader(backups, start)) {
                for (var frame = in.next(); frame != null; frame = in.next()) {
                    if (frame.untilMicros() > 0) {
                        end = in.position();
                        untilMicros = frame.untilMicros();
                    }
                }
                if (in.damage() != null) {
                    return null;
                }
            }
            if (end != null) {
                Files.deleteIfExists(end.nextFile().path(backups));
                return new Resumed(new ChangeWriter(backups, end), untilMicros);
            }
        }
        return null;
    }

    /// @param before size of the previous file of the sequence: shows later whether that is whole
    private FileChannel create(ChangePosition start, long before) throws IOException {
        FileChannel created = DurableFiles.create(start.path(backups), Readers.OWNER);
        try {
            write(created, new BytesWriter().i32(MAGIC).u8(VERSION).i64(before).finish());
            DurableFiles.sync(ChangePosition.directory(backups));
            return created;
        } catch (IOException full) {
            created.close();
            Files.delete(start.path(backups));
            throw full;
        }
    }

    /// The end of what was written.
    ChangePosition position() {
        return position;
    }

    /// Total size, in bytes.
    long bytes() {
        return bytes;
    }

    /// Stores changes durably.
    ///
    /// @param changes in the order of log time
    /// @param untilMicros all changes up to this log time are stored then
    /// @throws ChangesMissed if the file was deleted
    void write(List<RowChange> changes, long untilMicros) throws IOException {
        if (!Files.exists(position.path(backups))) {
            throw new ChangesMissed(position.path(backups) + " was deleted");
        }
        if (position.offset() > FILE_BYTES) {
            ChangePosition next = position.nextFile();
            long size = file.position();
            file.force(false);
            file.close();
            file = create(next, size);
            position = next;
        }
        BytesWriter frame = new BytesWriter().u8(CHANGES);
        for (RowChange change : changes) {
            change.write(frame);
            if (frame.length() >= FRAME_BYTES) {
                append(frame.finish());
                frame = new BytesWriter().u8(CHANGES);
            }
        }
        if (frame.length() > 1) {
            append(frame.finish());
        }
        append(new BytesWriter().u8(UNTIL).i64(untilMicros).finish());
        file.force(false);
        position = new ChangePosition(position.sequence(), position.file(), file.position());
    }

    /// Records that the following changes may have rows of a cluster version. The backup before
    /// them may be of an earlier one.
    void recordVersion(int clusterVersion) throws IOException {
        if (ClusterFeature.CORRECTED_ROWS.isIn(clusterVersion)
                && Files.exists(position.path(backups))
                && !Files.exists(versionFile(backups))) {
            BackupTargets.write(versionFile(backups), "");
        }
    }

    /// Checks that a cluster of this version can use the archived rows.
    static void requireVersion(Path backups, int clusterVersion) {
        if (!ClusterFeature.CORRECTED_ROWS.isIn(clusterVersion)
                && Files.exists(versionFile(backups))) {
            throw new BackupFailed(
                    ChangePosition.directory(backups)
                            + " needs cluster version 5: complete the rolling upgrade first");
        }
    }

    private static Path versionFile(Path backups) {
        return ChangePosition.directory(backups).resolve("writer.v5");
    }

    /// Stores all users after a change of one; durable with the next round.
    void writeUsers(SavedUsers.Since change) throws IOException {
        append(
                new BytesWriter()
                        .u8(USERS)
                        .i64(change.micros())
                        .bytes(change.users().encode())
                        .finish());
    }

    private void append(Bytes frame) throws IOException {
        write(
                file,
                new BytesWriter().i32(Checksums.crc32c(frame.asBuffer())).bytes(frame).finish());
        bytes += 2 * Integer.BYTES + frame.length();
    }

    private static void write(FileChannel to, Bytes content) throws IOException {
        ByteBuffer left = content.asBuffer();
        while (left.hasRemaining()) {
            to.write(left);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
