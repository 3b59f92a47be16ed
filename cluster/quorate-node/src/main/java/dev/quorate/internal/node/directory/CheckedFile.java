package dev.quorate.internal.node.directory;

import dev.quorate.internal.storage.Disk.DiskFull;
import dev.quorate.internal.storage.Disk.StorageFailure;
import dev.quorate.internal.storage.SystemError;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.internal.types.Checksums;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A small file that is written atomically and checked when it is read: magic (8 bytes), format
/// version (4), length (4), content, CRC-32C of all that (4); big-endian.
final class CheckedFile {
    private static final int HEADER_BYTES = 16;
    private static final int CRC_BYTES = 4;
    private static final int CONTENT_BYTES_MAX = 16 << 20;
    private static final int VERSION = 1;

    private CheckedFile() {}

    /// Replaces the file durably and atomically.
    ///
    /// @param magic eight ASCII characters
    static void write(Path file, String magic, byte[] content) throws IOException {
        replace(file, framed(magic, content));
    }

    /// Replaces a file whose format has several versions.
    static void write(Path file, String magic, int version, byte[] content) throws IOException {
        replace(file, framed(magic, version, content));
    }

    private static void replace(Path file, byte[] framed) throws IOException {
        DurableFiles.replace(file, Bytes.wrap(framed), Readers.OWNER);
    }

    /// The content with header and checksum.
    static byte[] framed(String magic, byte[] content) {
        return framed(magic, VERSION, content);
    }

    private static byte[] framed(String magic, int version, byte[] content) {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + content.length + CRC_BYTES);
        bytes.put(magic.getBytes(StandardCharsets.US_ASCII)).putInt(version);
        bytes.putInt(content.length).put(content);
        return bytes.putInt(Checksums.crc32c(ByteBuffer.wrap(bytes.array(), 0, bytes.position())))
                .array();
    }

    /// Reads the content of a file written by [#write].
    ///
    /// @throws StartRefused if the file is damaged or of another kind
    static DataInputStream read(Path file, String magic) {
        return read(file, magic, CONTENT_BYTES_MAX);
    }

    /// Reads a file, with another limit of the size.
    static DataInputStream read(Path file, String magic, int bytesMax) {
        Versioned found = readAny(file, magic, bytesMax);
        if (found.version() != VERSION) {
            throw new StartRefused(
                    file
                            + " has format "
                            + found.version()
                            + "; this build reads format "
                            + VERSION);
        }
        return found.content();
    }

    /// Reads the fields of a file.
    interface Parser<T> {
        T parse(DataInputStream in) throws IOException;
    }

    /// Parses all of a file's content.
    ///
    /// @throws StartRefused if a field is invalid, or bytes are missing or left over
    static <T> T parse(Path file, DataInputStream content, Parser<T> parser) {
        try {
            T value = parser.parse(content);
            Fields.end(content);
            return value;
        } catch (IOException | IllegalArgumentException bad) {
            throw new StartRefused(file + " is damaged: " + bad.getMessage(), bad);
        }
    }

    /// Content of a file and the version of its format.
    record Versioned(int version, DataInputStream content) {}

    /// Reads a file of any format version, which the caller checks before it reads the content.
    ///
    /// @throws StartRefused if the file is damaged or of another kind
    static Versioned readAny(Path file, String magic) {
        return readAny(file, magic, CONTENT_BYTES_MAX);
    }

    private static Versioned readAny(Path file, String magic, int bytesMax) {
        byte[] all;
        try {
            if (Files.size(file) > bytesMax) {
                throw new StartRefused(file + " is damaged: it is too long");
            }
            all = Files.readAllBytes(file);
        } catch (IOException failure) {
            throw new StartRefused(file + " cannot be read: " + failure, failure);
        }
        if (all.length < HEADER_BYTES + CRC_BYTES) {
            throw new StartRefused(file + " is damaged: it ends after " + all.length + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.wrap(all);
        byte[] found = new byte[magic.length()];
        bytes.get(found);
        if (!new String(found, StandardCharsets.ISO_8859_1).equals(magic)) {
            throw new StartRefused(
                    file + " has the wrong file type: its first bytes are not " + magic);
        }
        int version = bytes.getInt();
        int length = bytes.getInt();
        if (length != all.length - HEADER_BYTES - CRC_BYTES) {
            throw new StartRefused(
                    file
                            + " is damaged: its length of "
                            + all.length
                            + " bytes does not match its header");
        }
        if (bytes.getInt(HEADER_BYTES + length)
                != Checksums.crc32c(ByteBuffer.wrap(all, 0, HEADER_BYTES + length))) {
            throw new StartRefused(file + " is damaged: its checksum does not match");
        }
        return new Versioned(
                version, new DataInputStream(new ByteArrayInputStream(all, HEADER_BYTES, length)));
    }

    /// The exception for a failed write: [DiskFull] if waiting for space can help.
    static RuntimeException writeFailed(Path file, IOException failure) {
        String sentence = "cannot write " + file + ": " + failure;
        return SystemError.isDiskFull(failure.getMessage())
                ? new DiskFull(sentence)
                : new StorageFailure(sentence, failure);
    }
}
