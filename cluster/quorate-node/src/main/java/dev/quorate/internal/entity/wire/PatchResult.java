package dev.quorate.internal.entity.wire;

import dev.quorate.internal.types.Hash64;
import dev.quorate.query.Formats;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.HexFormat;
import java.util.List;

/// What a patch does, or would do, to one entity (rule V10).
///
/// @param revision of the value that it has found; see [#revisionOf]
/// @param details the differences of a dry run, or why the result is invalid
public record PatchResult(Status status, String revision, List<String> details) {
    /// The ordinals are encoded: append only.
    public enum Status {
        PATCHED,
        /// The entity has these values already.
        UNCHANGED,
        /// The entity has another revision.
        CONFLICT,
        MISSING,
        INVALID,
        /// The request was rejected, or its outcome is unknown.
        FAILED
    }

    /// Identifies a stored value.
    public static String revisionOf(Bytes value) {
        return HexFormat.of().toHexDigits(Hash64.of(value));
    }

    public Bytes encode() {
        BytesWriter out = new BytesWriter().choice(List.of(Status.values()), status).text(revision);
        return Formats.writeAll(out, details, out::text).finish();
    }

    public static PatchResult decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new PatchResult(
                in.choice(List.of(Status.values())),
                in.text(),
                Formats.readAll(in, BytesReader::text));
    }
}
