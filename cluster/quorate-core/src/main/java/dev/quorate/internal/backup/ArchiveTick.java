package dev.quorate.internal.backup;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The command with which the archive makes all replicas of a group of the store record its
/// changes. It changes no row.
///
/// @param archivedMicros the changes up to this log time are on disk, and may be dropped
/// @param bytesMax size of all recordings of a node, which may set a lower limit; 0 ends the
///   recording
/// @param detail see the kinds
public record ArchiveTick(long archivedMicros, long bytesMax, Kind kind, long detail) {
    /// Ends the recording.
    public static final ArchiveTick END = new ArchiveTick(0, 0);

    private static final byte FORMAT = -3;
    private static final int PLAIN_BYTES = 1 + 2 * Long.BYTES;
    private static final int BYTES = PLAIN_BYTES + 1 + Long.BYTES;

    /// What else a tick does. The log contains the ordinals.
    public enum Kind {
        PLAIN,
        /// Adds a [TickMarker] to the recording. The detail is its mark.
        MARKED,
        /// Replaces the group's [ArchiveHeartbeat]. The detail is its `sinceMicros`.
        HEARTBEAT
    }

    /// A plain tick.
    public ArchiveTick(long archivedMicros, long bytesMax) {
        this(archivedMicros, bytesMax, Kind.PLAIN, 0);
    }

    /// Encodes the command.
    public Bytes encode() {
        BytesWriter out = new BytesWriter().u8(FORMAT).i64(archivedMicros).i64(bytesMax);
        return (kind == Kind.PLAIN ? out : out.choice(List.of(Kind.values()), kind).i64(detail))
                .finish();
    }

    /// The tick in a command; null for any other command.
    public static @Nullable ArchiveTick in(Bytes command) {
        boolean isPlain = command.length() == PLAIN_BYTES;
        boolean hasKind =
                command.length() == BYTES
                        && command.at(PLAIN_BYTES) > 0
                        && command.at(PLAIN_BYTES) < Kind.values().length;
        if (!(isPlain || hasKind) || command.at(0) != FORMAT) {
            return null;
        }
        BytesReader in = new BytesReader(command);
        in.u8();
        return isPlain
                ? new ArchiveTick(in.i64(), in.i64())
                : new ArchiveTick(in.i64(), in.i64(), Kind.values()[in.u8()], in.i64());
    }
}
