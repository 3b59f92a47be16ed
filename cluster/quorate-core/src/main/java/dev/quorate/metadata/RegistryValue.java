package dev.quorate.metadata;

import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// A value in the registry of group 0.
///
/// @param owner the start of a node with whose session the value ends; null for a value that stays
/// @param createdIndex the entry that created it, plus what recoveries have skipped: a fencing
///   token, since later owners have higher ones
/// @param changedIndex the entry that last changed it: its version
public record RegistryValue(
        RegistryKey key,
        Bytes content,
        @Nullable NodeBoot owner,
        long createdIndex,
        long changedIndex) {
    /// Maximum size of a content, in bytes.
    public static final int BYTES_MAX = 64 << 10;

    private static final int OVERHEAD_BYTES = 128;

    public RegistryValue {
        requireSize(content);
        if (createdIndex < 1 || changedIndex < 1) {
            throw new IllegalArgumentException(
                    "created at " + createdIndex + ", changed at " + changedIndex);
        }
    }

    /// Checks a content before it is proposed.
    ///
    /// @throws IllegalArgumentException if it is too large
    public static void requireSize(Bytes content) {
        if (content.length() > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a value has at most %d bytes, not %d".formatted(BYTES_MAX, content.length()));
        }
    }

    /// Approximate size, in bytes.
    int bytes() {
        int text = key.kind().length() + key.name().length() + key.member().length();
        return OVERHEAD_BYTES + 2 * text + content.length();
    }
}
