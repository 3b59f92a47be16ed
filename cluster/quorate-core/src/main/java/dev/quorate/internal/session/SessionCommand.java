package dev.quorate.internal.session;

import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// A session write: the payload of a session entry in the log.
public record SessionCommand(SessionKey key, Bytes command) {
    /// The position of the command in the encoded form.
    public static final int COMMAND_OFFSET = 1 + SessionKey.BYTES;

    /// Encodes, in little-endian order: format 1, the key, the command.
    public Bytes encode() {
        ByteBuffer out =
                ByteBuffer.allocate(COMMAND_OFFSET + command.length())
                        .order(ByteOrder.LITTLE_ENDIAN);
        out.put((byte) Prefixes.OfEntry.SESSION_WRITE.code());
        key.writeTo(out);
        command.writeTo(out);
        return Bytes.wrap(out.array());
    }

    /// Reads what [#encode()] wrote.
    ///
    /// @throws IllegalArgumentException if it is not a session write
    public static SessionCommand decode(Bytes encoded) {
        if (isChecked(encoded)) {
            throw new IllegalArgumentException("a checked write is an entry, and no request");
        }
        return new SessionCommand(keyOf(encoded), commandOf(encoded));
    }

    static SessionKey keyOf(Bytes encoded) {
        boolean isWrite =
                isChecked(encoded)
                        ? encoded.length() >= COMMAND_OFFSET + FirstShare.BYTES
                        : encoded.length() >= COMMAND_OFFSET
                                && encoded.at(0) == Prefixes.OfEntry.SESSION_WRITE.code();
        if (!isWrite) {
            throw new IllegalArgumentException("not a session write");
        }
        return SessionKey.read(encoded.asBuffer().order(ByteOrder.LITTLE_ENDIAN).position(1));
    }

    static Bytes commandOf(Bytes encoded) {
        return encoded.slice(
                COMMAND_OFFSET, encoded.length() - (isChecked(encoded) ? FirstShare.BYTES : 0));
    }

    /// The entry of an encoded session write that is checked against all its vShards (rule H1).
    public static Bytes checked(Bytes encoded, FirstShare share) {
        ByteBuffer out = ByteBuffer.allocate(encoded.length() + FirstShare.BYTES);
        encoded.writeTo(out);
        mark(out, share);
        return Bytes.wrap(out.array());
    }

    /// Like [#checked], for a command without a session.
    public static Bytes checkedPlain(Bytes command, FirstShare share) {
        ByteBuffer out = ByteBuffer.allocate(COMMAND_OFFSET + command.length() + FirstShare.BYTES);
        SessionKey.NONE.writeTo(out.order(ByteOrder.LITTLE_ENDIAN).position(1));
        command.writeTo(out);
        mark(out, share);
        return Bytes.wrap(out.array());
    }

    private static void mark(ByteBuffer out, FirstShare share) {
        out.put(0, (byte) Prefixes.OfEntry.CHECKED_WRITE.code());
        out.order(ByteOrder.LITTLE_ENDIAN).putInt(share.groups()).putInt(share.group());
    }

    /// Null if the write is not checked.
    static @Nullable FirstShare shareOf(Bytes encoded) {
        if (!isChecked(encoded)) {
            return null;
        }
        ByteBuffer in = encoded.asBuffer().order(ByteOrder.LITTLE_ENDIAN);
        in.position(encoded.length() - FirstShare.BYTES);
        return new FirstShare(in.getInt(), in.getInt());
    }

    private static boolean isChecked(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == Prefixes.OfEntry.CHECKED_WRITE.code();
    }
}
