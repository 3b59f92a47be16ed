package dev.quorate.session;

import dev.quorate.types.Bytes;
import dev.quorate.types.Prefixes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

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
        return new SessionCommand(keyOf(encoded), commandOf(encoded));
    }

    static SessionKey keyOf(Bytes encoded) {
        if (encoded.length() < COMMAND_OFFSET
                || encoded.at(0) != Prefixes.OfEntry.SESSION_WRITE.code()) {
            throw new IllegalArgumentException("not a session write");
        }
        return SessionKey.read(encoded.asBuffer().order(ByteOrder.LITTLE_ENDIAN).position(1));
    }

    static Bytes commandOf(Bytes encoded) {
        ByteBuffer in = encoded.asBuffer().position(COMMAND_OFFSET);
        return Bytes.read(in, in.remaining());
    }
}
