package dev.quorate.internal.backups.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.types.SecretText;
import dev.quorate.internal.types.UserText;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// The keys of a key file: the first one encrypts objects, and all of them decrypt. Each object is
/// encrypted with AES-256-GCM under a key of its own, which HKDF derives from a random salt, and is
/// bound to a label that names its place. Immutable.
public final class Keyring {
    /// Encrypts nothing.
    public static final Keyring NONE = new Keyring("", List.of());

    private static final int MAGIC = 0x51454e43;
    private static final byte VERSION = 1;
    private static final int KEY_BYTES = 32;
    private static final int ID_BYTES = 8;
    private static final int SALT_BYTES = 32;
    private static final int LABEL_BYTES = 16;
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;
    private static final int ID_AT = Integer.BYTES + 1;
    private static final int SALT_AT = ID_AT + ID_BYTES;
    private static final int LABEL_AT = SALT_AT + SALT_BYTES;
    private static final int LENGTH_AT = LABEL_AT + LABEL_BYTES;
    private static final int HEADER_BYTES = LENGTH_AT + Integer.BYTES;
    private static final int FILE_BYTES_MAX = 1 << 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String file;
    private final SequencedMap<String, Bytes> keys = new LinkedHashMap<>();

    /// An object is intact as far as is known, but these keys cannot read it.
    public static final class WrongKey extends BackupFailed {
        private static final long serialVersionUID = 1L;

        WrongKey(String sentence) {
            super(sentence);
        }
    }

    /// Creates a keyring of keys with 32 bytes.
    ///
    /// @param file their origin, for messages
    public Keyring(String file, List<Bytes> keys) {
        this.file = file;
        keys.forEach(key ->
                this.keys.put(
                        HexFormat.of().formatHex(derive(key, new byte[0], "id", ID_BYTES)), key));
    }

    /// Reads a file with a key in each line, in hexadecimal digits or Base64. `#` begins a comment.
    ///
    /// @throws BackupFailed if it has anything else, or no key
    public static Keyring read(Path file) throws IOException {
        List<Bytes> keys = new ArrayList<>();
        try (InputStream in = Files.newInputStream(file)) {
            String all = UserText.decode(in.readNBytes(FILE_BYTES_MAX));
            List<String> lines = all.replaceAll("#.*", "").lines().toList();
            for (int i = 0; i < lines.size(); i++) {
                String text = lines.get(i).strip();
                if (!text.isEmpty()) {
                    keys.add(keyOf(text, file, i + 1));
                }
            }
        } catch (NoSuchFileException _) {
            throw new WrongKey(
                    "the key file %s does not exist on this machine: copy it to that path on every node"
                            .formatted(file));
        } catch (IllegalArgumentException _) {
            throw invalid(file, "is not UTF-8 text, and must be saved as UTF-8");
        }
        if (keys.isEmpty()) {
            throw invalid(file, "has no key");
        }
        return new Keyring(file.toString(), keys);
    }

    private static Bytes keyOf(String text, Path file, int line) {
        if (text.matches("\\p{XDigit}{64}")) {
            return Bytes.wrap(HexFormat.of().parseHex(text));
        }
        // a banner of slashes, or a comment after two of them, may be valid Base64
        if (text.matches("[A-Za-z0-9+/]{43}=?")
                && (Character.isLetterOrDigit(text.charAt(0)) || SecretText.isGenerated(text))) {
            return Bytes.wrap(Base64.getDecoder().decode(text));
        }
        throw invalid(file, "has no key of 32 bytes in line " + line);
    }

    private static WrongKey invalid(Path file, String cause) {
        return new WrongKey(
                "the key file %s %s: it needs a key in each line, as `openssl rand -hex 32` prints it; comments begin with #"
                        .formatted(file, cause));
    }

    /// Names the key that encrypts, without revealing it; empty for [#NONE].
    public String id() {
        return keys.isEmpty() ? "" : keys.firstEntry().getKey();
    }

    /// The key with which an object is encrypted; empty if it is not.
    public static String idOf(Bytes stored) {
        return stored.length() < SALT_AT || stored.asBuffer().getInt() != MAGIC
                ? ""
                : HexFormat.of().formatHex(part(stored, ID_AT, ID_BYTES));
    }

    /// Whether what was written with a key, or with none, can be read.
    public boolean reads(String id) {
        return id.isEmpty() || keys.containsKey(id);
    }

    /// Checks that [#reads] holds.
    ///
    /// @param subject what is encrypted with it
    /// @throws WrongKey if it is not
    public void require(String id, String subject) {
        if (!reads(id) && keys.isEmpty()) {
            throw new WrongKey(subject + " is encrypted: name its key with --key-file");
        }
        if (!reads(id)) {
            throw new WrongKey(
                    "%s is encrypted with the key %s, and %s has only %s: name the right key file, or add that key to it"
                            .formatted(subject, id, file, String.join(", ", keys.keySet())));
        }
    }

    /// The object for some content; the content itself for [#NONE].
    public Bytes encrypt(String label, Bytes content) {
        if (keys.isEmpty()) {
            return content;
        }
        Bytes key = keys.firstEntry().getValue();
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + content.length() + TAG_BYTES);
        out.putInt(MAGIC).put(VERSION).put(HexFormat.of().parseHex(id())).put(salt);
        out.put(derive(key, salt, "label " + label, LABEL_BYTES)).putInt(out.capacity());
        try {
            cipher(Cipher.ENCRYPT_MODE, key, salt, out.slice(0, HEADER_BYTES))
                    .doFinal(content.toByteArray(), 0, content.length(), out.array(), HEADER_BYTES);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the JDK cannot encrypt with AES-GCM", impossible);
        }
        return Bytes.wrap(out.array());
    }

    /// The content of an encrypted object.
    ///
    /// @param subject its location, for messages
    /// @throws WrongKey if its key is not here
    /// @throws BackupFailed if it was changed, truncated, or encrypted with another label
    public Bytes decrypt(String label, Bytes stored, String subject) {
        if (stored.length() < HEADER_BYTES) {
            throw damaged(subject, "it is truncated, to " + stored.length() + " bytes");
        }
        String id = idOf(stored);
        if (id.isEmpty() || stored.at(Integer.BYTES) != VERSION) {
            throw damaged(subject, "it was changed, or replaced by a file that is not encrypted");
        }
        require(id, subject);
        int length = stored.asBuffer().getInt(LENGTH_AT);
        if (length > stored.length()) {
            throw damaged(
                    subject,
                    "it is truncated, to %d of %d bytes".formatted(stored.length(), length));
        }
        Bytes key = Objects.requireNonNull(keys.get(id));
        byte[] salt = part(stored, SALT_AT, SALT_BYTES);
        byte[] content;
        try {
            content =
                    cipher(Cipher.DECRYPT_MODE, key, salt, stored.asBuffer().slice(0, HEADER_BYTES))
                            .doFinal(part(stored, HEADER_BYTES, stored.length() - HEADER_BYTES));
        } catch (GeneralSecurityException _) {
            throw damaged(subject, "it was changed after its encryption");
        }
        if (!MessageDigest.isEqual(
                derive(key, salt, "label " + label, LABEL_BYTES),
                part(stored, LABEL_AT, LABEL_BYTES))) {
            throw damaged(
                    subject,
                    "it was swapped with another file, or the list that names it was changed");
        }
        return Bytes.wrap(content);
    }

    private static BackupFailed damaged(String subject, String cause) {
        return new BackupFailed(
                "%s is damaged: %s. Use another copy or backup".formatted(subject, cause));
    }

    private static byte[] part(Bytes all, int start, int length) {
        byte[] part = new byte[length];
        all.asBuffer().get(start, part);
        return part;
    }

    /// The nonce is constant, because each derived key encrypts one object.
    private static Cipher cipher(int mode, Bytes key, byte[] salt, ByteBuffer header)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(derive(key, salt, "content", KEY_BYTES), "AES"),
                new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[NONCE_BYTES]));
        cipher.updateAAD(header);
        return cipher;
    }

    private static byte[] derive(Bytes key, byte[] salt, String purpose, int length) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(
                            HKDFParameterSpec.ofExtract()
                                    .addIKM(key.toByteArray())
                                    .addSalt(salt)
                                    .thenExpand(
                                            ("quorate backup " + purpose).getBytes(UTF_8), length));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the JDK has no HKDF", impossible);
        }
    }
}
