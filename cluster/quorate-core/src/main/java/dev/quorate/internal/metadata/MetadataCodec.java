package dev.quorate.internal.metadata;

import static dev.quorate.internal.metadata.MetadataFormatException.Problem.MALFORMED;
import static dev.quorate.internal.metadata.MetadataFormatException.Problem.TOO_LARGE;

import dev.quorate.internal.metadata.codec.EntryEnvelope;
import dev.quorate.internal.metadata.codec.EntryKind;
import dev.quorate.internal.types.Limits;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.Bytes;

/// Binary format of entries: an envelope (`'Q', version u8, kind u16, length u32`, little-endian)
/// around tagged fields. See `docs/formats/metadata.md`.
///
/// Decoding accepts exactly what encoding writes, including fields of newer builds, and rejects
/// everything else with a [MetadataFormatException].
public final class MetadataCodec {
    /// Largest entry, in bytes.
    public static final int ENTRY_BYTES_MAX = Limits.COMMAND_BYTES_MAX;

    private MetadataCodec() {}

    /// The entry's bytes; equal entries have equal bytes.
    ///
    /// @throws IllegalArgumentException if the entry is beyond the limits on size or depth
    public static Bytes encode(MetadataEntry entry) {
        byte[] encoded = EntryEnvelope.write(entry, 0);
        if (encoded.length > ENTRY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "an entry has at most "
                            + ENTRY_BYTES_MAX
                            + " bytes; this one has "
                            + encoded.length);
        }
        return Bytes.wrap(encoded);
    }

    /// The cluster version from which on an entry may be proposed: then every node can apply it.
    public static int versionOf(MetadataEntry entry) {
        return EntryKind.versionOf(entry);
    }

    /// Decodes one entry that fills the bytes exactly.
    ///
    /// @throws MetadataFormatException if the bytes are not an entry that this build supports
    public static MetadataEntry decode(Bytes encoded) {
        if (encoded.length() > ENTRY_BYTES_MAX) {
            throw new MetadataFormatException(
                    TOO_LARGE,
                    "an entry has at most "
                            + ENTRY_BYTES_MAX
                            + " bytes; this one has "
                            + encoded.length());
        }
        try {
            return EntryEnvelope.read(encoded.asBuffer(), 0);
        } catch (IllegalArgumentException e) {
            // thrown by the records, which validate their values
            throw new MetadataFormatException(MALFORMED, String.valueOf(e.getMessage()));
        }
    }
}
