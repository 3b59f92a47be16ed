package dev.quorate.service;

import dev.quorate.internal.service.ChangeReport;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One change of a group's state, for those who watch it.
///
/// @param index the log entry that made it; several changes of one entry follow each other
/// @param stampMicros that entry's log time
/// @param key what has changed
/// @param content how, in the state machine's own format
public record Change(long index, long stampMicros, Bytes key, Bytes content) {
    private static final int OVERHEAD_BYTES = 64;

    /// Approximate memory.
    public int bytes() {
        return OVERHEAD_BYTES + key.length() + content.length();
    }

    public static void writeOptional(@Nullable Change change, BytesWriter out) {
        ChangeReport.write(change == null ? List.of() : List.of(change), out);
    }

    public static @Nullable Change readOptional(BytesReader in) {
        List<Change> one = ChangeReport.read(in);
        return one.isEmpty() ? null : one.getFirst();
    }
}
