package dev.quorate.internal.transport;

import dev.quorate.internal.transport.tls.PemFile;
import dev.quorate.internal.types.SecretText;
import dev.quorate.internal.types.UserText;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The secret that admits nodes to a cluster (rule F3 of ADR 2). It is as powerful as the CA's key.
/// Immutable; it gives out only proofs.
public final class ClusterSecret {
    /// Fewest characters of a secret.
    public static final int LENGTH_MIN = 32;

    /// Most secrets in one file; there are several while the secret is changed.
    public static final int COUNT_MAX = 4;

    private static final int RANDOM_BYTES = 32;
    private static final int FILE_BYTES_MAX = 16 << 10;
    private static final String HMAC = "HmacSHA256";

    private final SecretKeySpec key;

    private ClusterSecret(String text) {
        key = new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), HMAC);
    }

    /// The text of a new secret, with 256 random bits.
    public static String generate() {
        byte[] random = new byte[RANDOM_BYTES];
        String text;
        do {
            new SecureRandom().nextBytes(random);
            text = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        } while (!SecretText.isGenerated(text));
        return text;
    }

    /// Writes a new secret to a file that only its owner may read.
    ///
    /// @throws IOException if the file exists or cannot be written
    public static void generate(Path file) throws IOException {
        if (Files.exists(file)) {
            throw new IOException(file + " exists already, and was not changed");
        }
        PemFile.writeSecret(file.toAbsolutePath(), generate() + "\n");
    }

    /// Reads the secrets in a file, one on each line. Comments and white space do not count.
    ///
    /// @return none if the file is empty or missing
    /// @throws IOException if the file cannot be read or is ambiguous, or a secret is too short
    public static List<ClusterSecret> read(Path file) throws IOException {
        List<ClusterSecret> secrets = new ArrayList<>();
        for (String line : lines(file)) {
            if (line.length() >= LENGTH_MIN) {
                secrets.add(new ClusterSecret(line));
            } else {
                throw new IOException(
                        "%s has a secret of fewer than %d characters: make one with `quorate secret`"
                                .formatted(file, LENGTH_MIN));
            }
        }
        if (secrets.size() > COUNT_MAX) {
            throw new IOException(file + " has more than " + COUNT_MAX + " secrets");
        }
        return List.copyOf(secrets);
    }

    /// The HMAC-SHA256 of a side's name and a TLS session's exported key.
    public Bytes proof(String side, Bytes session) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(key);
            mac.update(side.getBytes(StandardCharsets.UTF_8));
            mac.update(session.toByteArray());
            return Bytes.wrap(mac.doFinal());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no " + HMAC, e);
        }
    }

    private static List<String> lines(Path file) throws IOException {
        try {
            return SecretText.secrets(text(file)).stream().map(String::strip).toList();
        } catch (IllegalArgumentException unusable) {
            throw new IOException(file + " " + unusable.getMessage(), unusable);
        }
    }

    private static String text(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new IOException("it is too long for a secret");
            }
            return UserText.decode(bytes);
        } catch (NoSuchFileException _) {
            return "";
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + e, e);
        }
    }
}
