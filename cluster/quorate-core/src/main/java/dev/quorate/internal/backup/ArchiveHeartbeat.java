package dev.quorate.internal.backup;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// The last sign of life of the archive's writer, which the first data group keeps in memory. Other
/// nodes and readers watch it, because requests to a bucket cost money.
///
/// @param stampMicros its log time; 0 if there was none
/// @param untilMicros the end of the last segment
/// @param sinceMicros the end of the last gap
public record ArchiveHeartbeat(long stampMicros, long untilMicros, long sinceMicros) {
    public static final ArchiveHeartbeat NONE = new ArchiveHeartbeat(0, 0, 0);

    /// The heartbeat after a tick. A writer that was paused may name an earlier segment.
    public ArchiveHeartbeat after(ArchiveTick tick, long tickMicros) {
        return tick.kind() != ArchiveTick.Kind.HEARTBEAT || tick.archivedMicros() < untilMicros
                ? this
                : new ArchiveHeartbeat(tickMicros, tick.archivedMicros(), tick.detail());
    }

    /// Encodes the reply.
    public Bytes encode() {
        return new BytesWriter().i64(stampMicros).i64(untilMicros).i64(sinceMicros).finish();
    }

    /// Decodes a reply.
    public static ArchiveHeartbeat decode(Bytes reply) {
        BytesReader in = new BytesReader(reply);
        return new ArchiveHeartbeat(in.i64(), in.i64(), in.i64());
    }
}
