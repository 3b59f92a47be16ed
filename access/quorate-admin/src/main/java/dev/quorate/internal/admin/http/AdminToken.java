package dev.quorate.internal.admin.http;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.internal.types.SecretText;
import dev.quorate.internal.types.UserText;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The credential for changes through a node's admin interface: a secret in the file `admin.token`
/// of the node's directory, which only the owner can read (mode 0600).
public final class AdminToken {
    private static final String NAME = "admin.token";
    private static final String SCHEME = "Bearer ";
    private static final String PASSWORD = "Basic ";
    private static final int SECRET_BYTES = 32;
    private static final int FILE_BYTES_MAX = 1024;

    private final String secret;

    private AdminToken(String secret) {
        this.secret = secret;
    }

    /// The token of the node in a directory, created if there is none.
    public static AdminToken openOrCreate(Path directory) throws IOException {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        Path file = directory.resolve(NAME);
        try {
            DurableFiles.writeNew(
                    file, Bytes.utf8(HexFormat.of().formatHex(random) + "\n"), Readers.OWNER);
        } catch (FileAlreadyExistsException e) {
            // the file is from an earlier start
        }
        return read(directory);
    }

    /// The token of the node in a directory.
    ///
    /// @throws IOException if there is none; the message gives the reason
    public static AdminToken read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw new IOException(file + " is too long to be an admin token");
            }
            String text = UserText.decode(Files.readAllBytes(file)).strip();
            if (text.isEmpty()) {
                throw new IOException(file + " is empty; delete it and restart the node");
            }
            return new AdminToken(SecretText.only(text).strip());
        } catch (IllegalArgumentException unusable) {
            throw new IOException(file + " " + unusable.getMessage(), unusable);
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist; the node creates it when it starts", e);
        }
    }

    /// A token from another source than the node's directory. A byte-order mark is dropped, also
    /// one that an ASCII locale has turned into replacement characters.
    public static AdminToken of(String secret) {
        String text = secret.replaceFirst("^[\\uFEFF\\uFFFD]+", "").strip();
        // a variable may have the whole content of a file
        return new AdminToken(
                text.lines().count() > 1
                        ? String.join("\n", SecretText.withoutComments(text)).strip()
                        : text);
    }

    /// The token in the variable `QUORATE_ADMIN_TOKEN`; null if it is not set.
    public static @Nullable AdminToken inEnvironment(Map<String, String> environment) {
        String secret = environment.get("QUORATE_ADMIN_TOKEN");
        return secret == null ? null : of(secret);
    }

    /// The `Authorization` header with this token.
    ///
    /// @throws IllegalArgumentException if no header can hold it; the HTTP client's own message
    ///   would print the token
    String header() {
        if (secret.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw new IllegalArgumentException(
                    "the admin token contains a line break or a character that is not ASCII: check"
                            + " QUORATE_ADMIN_TOKEN or admin.token");
        }
        return SCHEME + secret;
    }

    /// The token in an `Authorization` header, also as the password of a browser's user; empty if
    /// there is none.
    static String in(String header) {
        if (header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return header.substring(SCHEME.length()).strip();
        }
        if (!header.regionMatches(true, 0, PASSWORD, 0, PASSWORD.length())) {
            return "";
        }
        try {
            byte[] pair = Base64.getDecoder().decode(header.substring(PASSWORD.length()).strip());
            String text = new String(pair, StandardCharsets.UTF_8);
            return text.substring(text.indexOf(':') + 1);
        } catch (IllegalArgumentException notBase64) {
            return "";
        }
    }

    /// Whether the text is this token; compares in constant time.
    boolean isSecret(String text) {
        return MessageDigest.isEqual(
                text.getBytes(StandardCharsets.UTF_8), secret.getBytes(StandardCharsets.UTF_8));
    }
}
