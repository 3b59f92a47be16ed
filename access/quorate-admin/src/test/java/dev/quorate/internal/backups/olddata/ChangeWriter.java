package dev.quorate.internal.backups.olddata;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/// Writes a sequence of files as the nodes of cluster versions 2 to 4 did.
final class ChangeWriter implements AutoCloseable {
    static final int CHANGES = 1;
    static final int FRAME_BYTES = 1 << 20;
    private static final long FILE_BYTES = 64L << 20;

    private final Path backups;
    private ChangePosition position;
    private FileChannel file;

    /// Begins a sequence.
    ///
    /// @param backups the directory for backups
    ChangeWriter(Path backups) throws IOException {
        this.backups = backups;
        Files.createDirectories(ChangePosition.directory(backups));
        Instant time = Instant.now();
        while (Files.exists(
                new ChangePosition(BackupCatalog.NAME.format(time), 0, 0).path(backups))) {
            time = time.plusSeconds(1);
        }
        position = new ChangePosition(BackupCatalog.NAME.format(time), 0, 0);
        file = create(position, 0);
    }

    /// @param before size of the previous file of the sequence: shows later whether that is whole
    private FileChannel create(ChangePosition start, long before) throws IOException {
        FileChannel created = DurableFiles.create(start.path(backups), Readers.OWNER);
        try {
            write(
                    created,
                    new BytesWriter()
                            .i32(ChangeReader.MAGIC)
                            .u8(ChangeReader.VERSION)
                            .i64(before)
                            .finish());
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

    /// Stores changes durably.
    ///
    /// @param changes in the order of log time
    /// @param untilMicros all changes up to this log time are stored then
    void write(List<RowChange> changes, long untilMicros) throws IOException {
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
        append(new BytesWriter().u8(ChangeReader.UNTIL).i64(untilMicros).finish());
        file.force(false);
        position = new ChangePosition(position.sequence(), position.file(), file.position());
    }

    /// Stores all users after a change of one; durable with the next round.
    void writeUsers(SavedUsers.Since change) throws IOException {
        append(
                new BytesWriter()
                        .u8(ChangeReader.USERS)
                        .i64(change.micros())
                        .bytes(change.users().encode())
                        .finish());
    }

    private void append(Bytes frame) throws IOException {
        write(
                file,
                new BytesWriter().i32(Checksums.crc32c(frame.asBuffer())).bytes(frame).finish());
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
