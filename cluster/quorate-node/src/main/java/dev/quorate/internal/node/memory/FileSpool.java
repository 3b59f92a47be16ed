package dev.quorate.internal.node.memory;

import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.internal.service.Spool;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [Spool] whose beginning is in a temporary file and whose end is in the heap. A small state
/// needs no file, and with a full disk the rest stays in the heap, so that a node can still start.
final class FileSpool implements Spool {
    private static final Logger LOG = LoggerFactory.getLogger(FileSpool.class);
    private static final int TAIL_BYTES = 256 << 10;

    /// Free space that is left for the journal.
    private static final long RESERVE_BYTES = 256 << 20;

    private final Path directory;

    // not a channel, which an interrupt by the application's code would close
    private @Nullable RandomAccessFile file;

    /// The file's name, on a system that cannot delete an open file.
    private @Nullable Path named;

    private long fileBytes;
    private Spool tail = Spool.inMemory();
    private boolean hasFailed;

    FileSpool(Path directory) {
        this.directory = directory;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        tail.write(bytes, offset, length);
        if (tail.length() >= TAIL_BYTES && !hasFailed) {
            try {
                spill();
            } catch (IOException failure) {
                hasFailed = true;
                LOG.warn(
                        "State of a service is buffered in the heap instead of {}: {}",
                        directory,
                        failure.toString());
            }
        }
    }

    private void spill() throws IOException {
        RandomAccessFile open = file;
        if (open == null) {
            Path path = Files.createTempFile(Files.createDirectories(directory), "state", ".spill");
            open = new RandomAccessFile(path.toFile(), "rw");
            file = open;
            if (DurableFiles.isPosix(path)) {
                Files.deleteIfExists(path); // so that a crash leaves nothing
            } else {
                named = path;
            }
        }
        if (directory.toFile().getUsableSpace() < RESERVE_BYTES) {
            throw new IOException("the disk is nearly full");
        }
        SnapshotReader in = tail.reader();
        byte[] piece = new byte[8_192];
        for (int count = 0; count >= 0; count = in.read(piece, 0, piece.length)) {
            open.write(piece, 0, count);
        }
        fileBytes += tail.length();
        tail = Spool.inMemory();
    }

    @Override
    public long length() {
        return fileBytes + tail.length();
    }

    @Override
    public SnapshotReader reader() {
        SnapshotReader end = tail.reader();
        long[] position = {0};
        return (bytes, offset, length) -> {
            RandomAccessFile open = file;
            if (open == null || position[0] == fileBytes) {
                return end.read(bytes, offset, length);
            }
            int count = (int) Math.min(length, fileBytes - position[0]);
            try {
                open.seek(position[0]);
                open.readFully(bytes, offset, count);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            position[0] += count;
            return count;
        };
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
            if (named != null) {
                Files.deleteIfExists(named);
            }
        } catch (IOException failure) {
            LOG.warn("Temporary file in {} was not closed", directory, failure);
        }
    }
}
