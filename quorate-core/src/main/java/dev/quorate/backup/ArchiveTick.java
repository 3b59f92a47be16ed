package dev.quorate.backup;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import org.jspecify.annotations.Nullable;

/// The command with which the archive makes all replicas of a group of the store record its
/// changes. It changes no row. Needs cluster version 4.
///
/// @param archivedMicros the changes up to this log time are on disk, and may be dropped
/// @param bytesMax size of all recordings of a node, which may set a lower limit; 0 ends the
///   recording
public record ArchiveTick(long archivedMicros, long bytesMax) {
    /// Ends the recording.
    public static final ArchiveTick END = new ArchiveTick(0, 0);

    private static final byte FORMAT = -3;
    private static final int BYTES = 1 + 2 * Long.BYTES;

    /// Encodes the command.
    public Bytes encode() {
        return new BytesWriter().u8(FORMAT).i64(archivedMicros).i64(bytesMax).finish();
    }

    /// The tick in a command; null for any other command.
    public static @Nullable ArchiveTick in(Bytes command) {
        if (command.length() != BYTES || command.at(0) != FORMAT) {
            return null;
        }
        BytesReader in = new BytesReader(command);
        in.u8();
        return new ArchiveTick(in.i64(), in.i64());
    }
}
