package dev.quorate.internal.raft;

import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;

/// Description of a snapshot, whose content is stored outside the consensus core.
///
/// @param position the last entry whose effects it contains
/// @param stampMicros that entry's log time
/// @param configuration in force at that entry; not the newest one (rule R4)
/// @param sizeBytes length of its content
/// @param sha256 hash of its content; identifies the snapshot when it is fetched
public record SnapshotMeta(
        LogPosition position,
        long stampMicros,
        Configuration configuration,
        long sizeBytes,
        Bytes sha256) {
    /// Length of [#sha256()], in bytes.
    public static final int DIGEST_BYTES = 32;

    public SnapshotMeta {
        if (position.index() <= 0 || sizeBytes < 0 || sha256.length() != DIGEST_BYTES) {
            throw new IllegalArgumentException(
                    "snapshot at %s of %d bytes with a digest of %d bytes"
                            .formatted(position, sizeBytes, sha256.length()));
        }
    }

    /// Index of the last entry whose effects it contains.
    public long index() {
        return position.index();
    }
}
