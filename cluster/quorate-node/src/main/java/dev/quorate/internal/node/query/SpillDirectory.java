package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.SpillFiles;
import dev.quorate.internal.types.Checksums;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Spill files in a directory of their own, which is emptied at each start. A CRC-32C follows each
/// block.
final class SpillDirectory implements SpillFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SpillDirectory.class);

    /// The free space is checked after so many bytes.
    private static final long CHECK_BYTES = 4 << 20;

    private final Path directory;
    private final long reserveBytes;
    private final AtomicLong lastFile = new AtomicLong();

    /// @param reserveBytes free space that is left for the journal
    SpillDirectory(Path directory, long reserveBytes) {
        this.directory = directory;
        this.reserveBytes = reserveBytes;
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.forEach(SpillDirectory::delete);
            } catch (IOException failure) {
                LOG.warn("Spill files in {} could not be listed", directory, failure);
            }
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failure) {
            LOG.warn("Spill file {} could not be deleted", file, failure);
        }
    }

    private QueryFailure failed(IOException cause) {
        return QueryFailure.temporary(
                Outcome.Code.OVERLOADED,
                "the query cannot spill to " + directory + ": " + cause.getMessage());
    }

    @Override
    public Opened create() {
        try {
            Path path =
                    Files.createDirectories(directory)
                            .resolve(lastFile.incrementAndGet() + ".spill");
            return new OpenFile(path, new RandomAccessFile(path.toFile(), "rw"));
        } catch (IOException failure) {
            throw failed(failure);
        }
    }

    private final class OpenFile implements Opened {
        private final Path path;
        private final RandomAccessFile file;
        private long length;
        private long checkedUpTo;

        OpenFile(Path path, RandomAccessFile file) {
            this.path = path;
            this.file = file;
        }

        @Override
        public synchronized long append(Bytes block) {
            try {
                if (length + block.length() > checkedUpTo) {
                    if (directory.toFile().getUsableSpace()
                            < reserveBytes + CHECK_BYTES + block.length()) {
                        throw new IOException(
                                "the rest of the disk is kept for the journal; free some space");
                    }
                    checkedUpTo = length + CHECK_BYTES;
                }
                file.seek(length);
                byte[] framed =
                        ByteBuffer.allocate(block.length() + Integer.BYTES)
                                .put(block.asBuffer())
                                .putInt(Checksums.crc32c(block.asBuffer()))
                                .array();
                file.write(framed);
                length += framed.length;
                return length - framed.length;
            } catch (IOException failure) {
                throw failed(failure);
            }
        }

        @Override
        public synchronized Bytes read(long position, int count) {
            try {
                ByteBuffer framed = ByteBuffer.allocate(count + Integer.BYTES);
                file.seek(position);
                file.readFully(framed.array());
                Bytes block = Bytes.read(framed, count);
                if (framed.getInt(count) != Checksums.crc32c(block.asBuffer())) {
                    LOG.warn("Spill file {} is damaged at offset {}", path, position);
                    throw QueryFailure.lost(
                            "the spill file " + path + " is damaged; check the disk");
                }
                return block;
            } catch (IOException failure) {
                throw failed(failure);
            }
        }

        @Override
        public synchronized void delete() {
            try {
                file.close();
            } catch (IOException failure) {
                LOG.warn("Spill file {} did not close cleanly", path, failure);
            }
            SpillDirectory.delete(path);
        }
    }
}
