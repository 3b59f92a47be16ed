package dev.quorate.internal.session;

import dev.quorate.internal.types.Prefixes.OfEntry;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// A session write: the payload of a session entry in the log.
///
/// @param catalogIndex the index of group 0 that a replica's appliers must have passed before it
///   applies the write (rule H3); 0 for none
public record SessionCommand(SessionKey key, Bytes command, long catalogIndex) {
    /// The position of the command in the encoded form.
    public static final int COMMAND_OFFSET = 1 + SessionKey.BYTES;

    /// The index, and room for the leader's mark.
    private static final int CATALOG_BYTES = Long.BYTES + FirstShare.BYTES;

    private static final FirstShare UNMARKED = new FirstShare(0, 0);

    /// A write that does not require the catalog.
    public SessionCommand(SessionKey key, Bytes command) {
        this(key, command, 0);
    }

    /// Encodes it as in `docs/formats/requests.md`.
    public Bytes encode() {
        boolean requires = catalogIndex > 0;
        ByteBuffer out =
                ByteBuffer.allocate(
                                COMMAND_OFFSET + command.length() + (requires ? CATALOG_BYTES : 0))
                        .order(ByteOrder.LITTLE_ENDIAN);
        out.put((byte) (requires ? OfEntry.CATALOG_WRITE : OfEntry.SESSION_WRITE).code());
        key.writeTo(out);
        command.writeTo(out);
        if (requires) {
            out.putLong(catalogIndex);
        }
        return Bytes.wrap(out.array());
    }

    /// Reads what [#encode()] wrote.
    ///
    /// @throws IllegalArgumentException if it is not a session write
    public static SessionCommand decode(Bytes encoded) {
        SessionKey key = keyOf(encoded);
        if (shareOf(encoded) != null) {
            throw new IllegalArgumentException("a checked write is an entry, and no request");
        }
        return new SessionCommand(key, commandOf(encoded), catalogIndexOf(encoded));
    }

    static SessionKey keyOf(Bytes encoded) {
        int tailBytes = tailBytes(encoded);
        boolean isWrite =
                encoded.length() >= COMMAND_OFFSET + tailBytes
                        && (is(OfEntry.SESSION_WRITE, encoded)
                                || is(OfEntry.CHECKED_WRITE, encoded)
                                || catalogIndexOf(encoded) > 0);
        if (!isWrite) {
            throw new IllegalArgumentException("not a session write");
        }
        return SessionKey.read(encoded.asBuffer().order(ByteOrder.LITTLE_ENDIAN).position(1));
    }

    static Bytes commandOf(Bytes encoded) {
        return encoded.slice(COMMAND_OFFSET, encoded.length() - tailBytes(encoded));
    }

    /// The length of what follows the command.
    private static int tailBytes(Bytes encoded) {
        if (is(OfEntry.CATALOG_WRITE, encoded)) {
            return CATALOG_BYTES;
        }
        return is(OfEntry.CHECKED_WRITE, encoded) ? FirstShare.BYTES : 0;
    }

    /// 0 for any other payload than a write that requires the catalog.
    static long catalogIndexOf(Bytes encoded) {
        return is(OfEntry.CATALOG_WRITE, encoded)
                        && encoded.length() >= COMMAND_OFFSET + CATALOG_BYTES
                ? encoded.asBuffer()
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .getLong(encoded.length() - CATALOG_BYTES)
                : 0;
    }

    /// The entry of an encoded session write that is checked against all its vShards (rule H1).
    public static Bytes checked(Bytes encoded, FirstShare share) {
        boolean hasRoom = is(OfEntry.CATALOG_WRITE, encoded);
        ByteBuffer out = ByteBuffer.allocate(encoded.length() + (hasRoom ? 0 : FirstShare.BYTES));
        encoded.writeTo(out);
        mark(out, hasRoom ? OfEntry.CATALOG_WRITE : OfEntry.CHECKED_WRITE, share);
        return Bytes.wrap(out.array());
    }

    /// Like [#checked], for a command without a session.
    public static Bytes checkedPlain(Bytes command, FirstShare share) {
        ByteBuffer out = ByteBuffer.allocate(COMMAND_OFFSET + command.length() + FirstShare.BYTES);
        SessionKey.NONE.writeTo(out.order(ByteOrder.LITTLE_ENDIAN).position(1));
        command.writeTo(out);
        mark(out, OfEntry.CHECKED_WRITE, share);
        return Bytes.wrap(out.array());
    }

    private static void mark(ByteBuffer out, OfEntry prefix, FirstShare share) {
        out.put(0, (byte) prefix.code()).position(out.capacity() - FirstShare.BYTES);
        out.order(ByteOrder.LITTLE_ENDIAN).putInt(share.groups()).putInt(share.group());
    }

    /// Null if the write is not checked.
    static @Nullable FirstShare shareOf(Bytes encoded) {
        if (tailBytes(encoded) == 0) {
            return null;
        }
        ByteBuffer in = encoded.asBuffer().order(ByteOrder.LITTLE_ENDIAN);
        in.position(encoded.length() - FirstShare.BYTES);
        FirstShare share = new FirstShare(in.getInt(), in.getInt());
        return is(OfEntry.CATALOG_WRITE, encoded) && share.equals(UNMARKED) ? null : share;
    }

    private static boolean is(OfEntry prefix, Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == prefix.code();
    }
}
