package dev.quorate.internal.transport.tls;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.internal.types.SecretText;
import dev.quorate.internal.types.UserText;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/// Reads and writes PEM (RFC 7468): labelled objects in DER.
public final class PemFile {
    /// Longest file that is read; keys and certificates are much shorter.
    public static final int FILE_BYTES_MAX = 64 << 10;

    private static final String BEGIN = "-----BEGIN ";
    private static final String END = "-----END ";
    private static final String DASHES = "-----";

    private PemFile() {}

    /// Encodes one object.
    public static String encode(String label, byte[] der) {
        String body =
                Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                        .encodeToString(der);
        return BEGIN + label + DASHES + "\n" + body + "\n" + END + label + DASHES + "\n";
    }

    /// Decodes all objects with this label, in their order.
    ///
    /// @throws IllegalArgumentException if an object has no end, is not Base64, or does not begin a
    ///   line
    public static List<byte[]> decode(String label, String text) {
        List<byte[]> found = new ArrayList<>();
        String lines = text.lines().map(String::strip).collect(Collectors.joining("\n"));
        try (PemReader reader = new PemReader(new StringReader(lines))) {
            for (PemObject one = reader.readPemObject();
                    one != null;
                    one = reader.readPemObject()) {
                if (one.getType().equals(label)) {
                    found.add(one.getContent());
                }
            }
        } catch (IOException | DecoderException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
        // the reader would skip such an object, and the next certificate would take its place
        String begin = BEGIN + label + DASHES;
        if (Pattern.compile(begin, Pattern.LITERAL).matcher(text).results().count()
                > found.size()) {
            throw new IllegalArgumentException("'" + begin + "' must have a line of its own");
        }
        return found;
    }

    /// Reads a file as text, without the objects that are commented out.
    ///
    /// @throws IOException if it is missing, unreadable, too long or not UTF-8; the message gives
    ///   the reason
    public static String read(Path file) throws IOException {
        try {
            long length = Files.size(file);
            if (length > FILE_BYTES_MAX) {
                throw new IOException(
                        file + " has " + length + " bytes: too long for a key or certificate");
            }
            return text(file);
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        }
    }

    /// Like [#read], for a file of any length, such as a bundle of CAs.
    public static String text(Path file) throws IOException {
        try {
            return SecretText.activePem(UserText.decode(Files.readAllBytes(file)));
        } catch (IllegalArgumentException notText) {
            throw new IOException(file + " " + notText.getMessage(), notText);
        }
    }

    /// Reads a file with a private key.
    ///
    /// @throws IOException as [#read], and if other users may read the file
    static String readSecret(Path file) throws IOException {
        if (Files.exists(file)) {
            Set<PosixFilePermission> rights = DurableFiles.permissionsOf(file);
            if (rights.contains(PosixFilePermission.GROUP_READ)
                    || rights.contains(PosixFilePermission.OTHERS_READ)) {
                throw new IOException(
                        file
                                + " may be read by others ("
                                + PosixFilePermissions.toString(rights)
                                + "): replace the key, or run chmod 600 on the file");
            }
        }
        return read(file);
    }

    /// Replaces a file atomically and durably; all users may read it.
    public static void write(Path file, String text) throws IOException {
        replace(file, text, Readers.ALL);
    }

    /// Replaces a file atomically and durably; only its owner may read it.
    public static void writeSecret(Path file, String text) throws IOException {
        replace(file, text, Readers.OWNER);
    }

    private static void replace(Path file, String text, Readers readers) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IOException(file + " is not a file");
        }
        Files.createDirectories(directory);
        DurableFiles.replace(file, Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1)), readers);
    }
}
