package dev.quorate.internal.metadata.codec;

import static dev.quorate.internal.metadata.MetadataFormatException.Problem.MALFORMED;
import static dev.quorate.internal.metadata.MetadataFormatException.Problem.TOO_LARGE;
import static dev.quorate.internal.metadata.MetadataFormatException.Problem.UNKNOWN_KIND;
import static dev.quorate.internal.metadata.MetadataFormatException.Problem.UNKNOWN_VERSION;

import dev.quorate.internal.metadata.MetadataFormatException;
import dev.quorate.metadata.MetadataEntry;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// The header around the fields of an entry, also of one inside another. A depth is the number of
/// enclosing entries.
public final class EntryEnvelope {
    /// Maximum nesting of batches; 1 is a batch without batches in it.
    public static final int BATCH_DEPTH_MAX = 4;

    private static final int VERSION = 1;

    private static final int MAGIC = 'Q';
    private static final int HEADER_LENGTH = 8;

    private EntryEnvelope() {}

    /// Encodes an entry.
    public static byte[] write(MetadataEntry entry, int depth) {
        EntryKind kind = EntryKind.of(entry);
        byte[] fields = kind.write(new FieldWriter(depth), entry).toByteArray();
        byte[] encoded = new byte[Math.addExact(HEADER_LENGTH, fields.length)];
        FieldWriter.littleEndian(encoded)
                .put((byte) MAGIC)
                .put((byte) VERSION)
                .putShort((short) kind.code())
                .putInt(fields.length)
                .put(fields);
        return encoded;
    }

    /// Decodes the entry that fills the buffer.
    public static MetadataEntry read(ByteBuffer buffer, int depth) {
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
        return kind.read(new FieldReader(kind.name(), from, depth));
    }

    static List<byte[]> writeAll(List<MetadataEntry> entries, int depth) {
        if (depth > BATCH_DEPTH_MAX) {
            throw new IllegalArgumentException(
                    "batches may be nested " + BATCH_DEPTH_MAX + " deep, not more");
        }
        List<byte[]> children = new ArrayList<>();
        for (MetadataEntry child : entries) {
            children.add(write(child, depth));
        }
        return children;
    }

    static List<MetadataEntry> readAll(FieldReader reader, int tag, int depth) {
        if (depth > BATCH_DEPTH_MAX) {
            throw new MetadataFormatException(
                    TOO_LARGE, "batches may be nested " + BATCH_DEPTH_MAX + " deep, not more");
        }
        List<MetadataEntry> children = new ArrayList<>();
        for (ByteBuffer child : reader.sequence(tag)) {
            children.add(read(child, depth));
        }
        return children;
    }

    private static MetadataFormatException malformed(String sentence) {
        return new MetadataFormatException(MALFORMED, sentence);
    }
}
