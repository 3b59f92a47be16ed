package dev.quorate.internal.types;

import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/// CRC-32C and SHA-256, as Quorate's formats use them.
public final class Checksums {
    private Checksums() {}

    /// The CRC-32C of the remaining bytes, which it consumes.
    public static int crc32c(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }

    /// The SHA-256 of some bytes.
    public static Bytes sha256(Bytes content) {
        MessageDigest digest = newSha256();
        digest.update(content.asBuffer());
        return Bytes.wrap(digest.digest());
    }

    /// A digest for content that comes in parts.
    public static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
