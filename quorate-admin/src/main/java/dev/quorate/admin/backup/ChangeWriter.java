package dev.quorate.admin.backup;

import dev.quorate.backup.RowChange;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.backup.ChangesMissed;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/// Writes changes to a new sequence of files, as `docs/formats/changes.md` describes. One thread
/// owns it.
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
                throw new BackupFailed(
                        directory
                                + " does not exist any more: mount its disk, or repeat `quorate"
                                + " backup --continuous`");
            }
            Files.createDirectories(backups);
            // only its owner may read all values
            Files.createDirectory(
                    directory,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            BackupDirectory.force(backups);
        }
        position = new ChangePosition(BackupWriter.NAME.format(Instant.now()), 0, 0);
        file = create(position, 0);
    }

    /// @param before size of the previous file of the sequence: shows later whether that is whole
    private FileChannel create(ChangePosition start, long before) throws IOException {
        FileChannel created =
                FileChannel.open(
                        start.path(backups),
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        try {
            write(created, new BytesWriter().i32(MAGIC).u8(VERSION).i64(before).finish());
            BackupDirectory.force(ChangePosition.directory(backups));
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

    /// Stores all users after a change of one; durable with the next round.
    void writeUsers(ChangeReader.UsersChange change) throws IOException {
        append(
                new BytesWriter()
                        .u8(USERS)
                        .i64(change.micros())
                        .bytes(change.users().encode())
                        .finish());
    }

    private void append(Bytes frame) throws IOException {
        CRC32C sum = new CRC32C();
        sum.update(frame.asBuffer());
        write(file, new BytesWriter().i32((int) sum.getValue()).bytes(frame).finish());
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
