package dev.quorate.metadata;

import static dev.quorate.metadata.MetadataFormatException.Problem.MALFORMED;
import static dev.quorate.metadata.MetadataFormatException.Problem.TOO_LARGE;
import static dev.quorate.metadata.MetadataFormatException.Problem.UNKNOWN_KIND;
import static dev.quorate.metadata.MetadataFormatException.Problem.UNKNOWN_VERSION;

import dev.quorate.metadata.codec.EntryFields;
import dev.quorate.metadata.codec.EntryKind;
import dev.quorate.metadata.codec.FieldReader;
import dev.quorate.metadata.codec.FieldWriter;
import dev.quorate.types.Bytes;
import dev.quorate.types.Limits;
import dev.quorate.types.RequestId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Binary format of entries: an envelope (`'Q', version u8, kind u16, length u32`, little-endian)
/// around tagged fields. See `docs/formats/metadata.md`.
///
/// Decoding accepts exactly what encoding writes, including fields of newer builds, and rejects
/// everything else with a [MetadataFormatException].
public final class MetadataCodec {
    /// Largest entry, in bytes.
    public static final int ENTRY_BYTES_MAX = Limits.COMMAND_BYTES_MAX;

    /// Maximum nesting of batches; 1 is a batch without batches in it.
    public static final int BATCH_DEPTH_MAX = 4;

    static final int VERSION = 1;

    private static final int MAGIC = 'Q';
    private static final int HEADER_LENGTH = 8;

    private MetadataCodec() {}

    /// The entry's bytes; equal entries have equal bytes.
    ///
    /// @throws IllegalArgumentException if the entry is beyond the limits on size or depth
    public static Bytes encode(MetadataEntry entry) {
        byte[] encoded = envelope(entry, 0);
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
        int since = EntryKind.of(entry).since();
        return switch (entry) {
            case MetadataEntry.Batch batch -> {
                for (MetadataEntry child : batch.entries()) {
                    since = Math.max(since, versionOf(child));
                }
                yield since;
            }
            case CatalogEntry.Once once -> Math.max(since, versionOf(once.entry()));
            case MetadataEntry _ -> since;
        };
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
            return open(encoded.asBuffer(), 0);
        } catch (IllegalArgumentException e) {
            // thrown by the records, which validate their values
            throw new MetadataFormatException(MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    private static byte[] envelope(MetadataEntry entry, int depth) {
        byte[] fields = fields(entry, depth).unknown(entry.unknown()).toByteArray();
        byte[] encoded = new byte[Math.addExact(HEADER_LENGTH, fields.length)];
        FieldWriter.littleEndian(encoded)
                .put((byte) MAGIC)
                .put((byte) VERSION)
                .putShort((short) EntryKind.of(entry).code())
                .putInt(fields.length)
                .put(fields);
        return encoded;
    }

    private static FieldWriter fields(MetadataEntry entry, int depth) {
        return switch (entry) {
            case MetadataEntry.Batch batch -> batch(batch, depth + 1);
            case CatalogEntry.Once once ->
                    children(2, List.of(once.entry()), depth + 1)
                            .numbers(1, new long[] {once.id().high(), once.id().low()});
            case MetadataEntry other -> EntryFields.write(other);
        };
    }

    private static FieldWriter batch(MetadataEntry.Batch batch, int depth) {
        return children(1, batch.entries(), depth);
    }

    private static FieldWriter children(int tag, List<MetadataEntry> entries, int depth) {
        if (depth > BATCH_DEPTH_MAX) {
            throw new IllegalArgumentException(
                    "batches may be nested " + BATCH_DEPTH_MAX + " deep, not more");
        }
        List<byte[]> children = new ArrayList<>();
        for (MetadataEntry child : entries) {
            children.add(envelope(child, depth));
        }
        return new FieldWriter().sequence(tag, children);
    }

    private static MetadataEntry open(ByteBuffer buffer, int depth) {
        ByteBuffer from = buffer.order(ByteOrder.LITTLE_ENDIAN);
        if (from.remaining() < HEADER_LENGTH) {
            throw malformed("an entry has at least 8 bytes; here are " + from.remaining());
        }
        int magic = from.get() & 0xff;
        int version = from.get() & 0xff;
        int code = from.getShort() & 0xffff;
        int length = from.getInt();
        if (magic != MAGIC) {
            throw malformed("an entry begins with 'Q', not with byte " + magic);
        }
        if (version != VERSION) {
            throw new MetadataFormatException(
                    UNKNOWN_VERSION,
                    "entry format version " + version + " is not supported; this build supports 1");
        }
        EntryKind kind = EntryKind.ofCode(code);
        if (kind == null) {
            throw new MetadataFormatException(
                    UNKNOWN_KIND, "entry kind " + code + " is not known to this build");
        }
        if (length != from.remaining()) {
            throw malformed(
                    "an entry declares "
                            + Integer.toUnsignedString(length)
                            + " bytes of fields but has "
                            + from.remaining());
        }
        FieldReader reader = new FieldReader(kind.name(), from);
        return switch (kind) {
            case BATCH -> {
                List<MetadataEntry> entries = children(reader, 1, depth + 1);
                yield new MetadataEntry.Batch(entries, reader.unknown());
            }
            case CATALOG_ONCE -> once(reader, depth + 1);
            default -> EntryFields.read(kind, reader);
        };
    }

    private static CatalogEntry.Once once(FieldReader reader, int depth) {
        long[] id = reader.numbers(1);
        List<MetadataEntry> entries = children(reader, 2, depth);
        if (id.length != 2 || entries.size() != 1) {
            throw reader.malformed("one id and one entry are expected");
        }
        return new CatalogEntry.Once(
                new RequestId(id[0], id[1]), entries.getFirst(), reader.unknown());
    }

    private static List<MetadataEntry> children(FieldReader reader, int tag, int depth) {
        if (depth > BATCH_DEPTH_MAX) {
            throw new MetadataFormatException(
                    TOO_LARGE, "batches may be nested " + BATCH_DEPTH_MAX + " deep, not more");
        }
        List<MetadataEntry> children = new ArrayList<>();
        for (ByteBuffer child : reader.sequence(tag)) {
            children.add(open(child, depth));
        }
        return children;
    }

    private static MetadataFormatException malformed(String sentence) {
        return new MetadataFormatException(MALFORMED, sentence);
    }
}
