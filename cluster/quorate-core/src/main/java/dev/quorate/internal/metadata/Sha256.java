package dev.quorate.internal.metadata;

import dev.quorate.types.Bytes;
import java.util.HexFormat;

/// SHA-256 hashes by which group 0 identifies keys, certificates and tokens.
public final class Sha256 {
    static final int LENGTH = 32;

    private static final int BRIEF_LENGTH = 6;

    private Sha256() {}

    /// Throws an [IllegalArgumentException] unless it has the length of a hash.
    public static void require(String what, Bytes hash) {
        if (hash.length() != LENGTH) {
            throw new IllegalArgumentException(
                    what + " is a SHA-256 of " + LENGTH + " bytes, not of " + hash.length());
        }
    }

    /// The first digits, for messages.
    public static String brief(Bytes hash) {
        int length = Math.min(BRIEF_LENGTH, hash.length());
        return HexFormat.of().formatHex(hash.toByteArray(), 0, length);
    }
}
