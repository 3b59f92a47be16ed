package dev.quorate.internal.storage.snapshot;

import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// File name of a snapshot. It consists of numbers and hexadecimal digits only, so that data from
/// peers cannot refer to any other file.
///
/// @param group group of the snapshot
/// @param label distinguishes snapshots of one group: hexadecimal digits and dashes
record SnapshotName(GroupId group, String label, Stage stage) {
    private static final HexFormat HEX = HexFormat.of();
    private static final Pattern PATTERN =
            Pattern.compile(
                    "g([0-9a-f]{16})-([0-9a-f-]{1,81})\\.(writing|outgoing|staging|received)");

    /// Progress of a snapshot.
    enum Stage {
        /// Being written by a state machine of this node.
        WRITING,
        /// Written by this node, complete, available to other nodes.
        OUTGOING,
        /// Being fetched from another node.
        STAGING,
        /// Fetched from another node, complete and verified.
        RECEIVED;

        private final String suffix = "." + name().toLowerCase(java.util.Locale.ROOT);
    }

    /// Name of a snapshot that this node is writing.
    static SnapshotName writing(GroupId group, long number) {
        return new SnapshotName(group, HEX.toHexDigits(number), Stage.WRITING);
    }

    /// Name of a snapshot that this node has written.
    static SnapshotName outgoing(GroupId group, Bytes sha256) {
        return new SnapshotName(group, digest(sha256), Stage.OUTGOING);
    }

    /// Name of a snapshot that is being fetched.
    static SnapshotName staging(GroupId group, SnapshotMeta meta) {
        String label = HEX.toHexDigits(meta.index()) + "-" + digest(meta.sha256());
        return new SnapshotName(group, label, Stage.STAGING);
    }

    /// Name of a snapshot that was fetched.
    static SnapshotName received(GroupId group, SnapshotMeta meta) {
        return staging(group, meta).at(Stage.RECEIVED);
    }

    /// Parses a file name; null if it is not that of a snapshot.
    static @Nullable SnapshotName parse(String file) {
        Matcher matcher = PATTERN.matcher(file);
        if (!matcher.matches()) {
            return null;
        }
        long group = Long.parseUnsignedLong(matcher.group(1), 16);
        Stage stage = Stage.valueOf(matcher.group(3).toUpperCase(java.util.Locale.ROOT));
        return group < 0 ? null : new SnapshotName(new GroupId(group), matcher.group(2), stage);
    }

    /// Name of the same snapshot in another stage.
    SnapshotName at(Stage other) {
        return new SnapshotName(group, label, other);
    }

    /// Whether this is a fetched snapshot with this digest.
    boolean isOf(Bytes sha256) {
        return label.endsWith("-" + digest(sha256));
    }

    String file() {
        return "g" + HEX.toHexDigits(group.value()) + "-" + label + stage.suffix;
    }

    private static String digest(Bytes sha256) {
        if (sha256.length() != SnapshotMeta.DIGEST_BYTES) {
            throw new IllegalArgumentException("a digest of " + sha256.length() + " bytes");
        }
        return HEX.formatHex(sha256.toByteArray());
    }
}
