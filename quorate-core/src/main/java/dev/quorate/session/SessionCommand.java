package dev.quorate.session;

import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// A session write: the payload of a session entry in the log.
public record SessionCommand(SessionKey key, Bytes command) {
    /// Encodes, in little-endian order: format 1, the key, the command.
    public Bytes encode() {
        ByteBuffer out =
                ByteBuffer.allocate(1 + SessionKey.BYTES + command.length())
                        .order(ByteOrder.LITTLE_ENDIAN);
        out.put((byte) 1);
        key.writeTo(out);
        command.writeTo(out);
        return Bytes.wrap(out.array());
    }

    /// Whether the payload of a session entry is a client's write, and not one of Quorate's own.
    public static boolean isOne(Bytes payload) {
        return !payload.isEmpty() && payload.at(0) == 1;
    }

    /// The key of a valid payload, without copying its command.
    public static SessionKey keyOf(Bytes encoded) {
        ByteBuffer in = encoded.asBuffer().order(ByteOrder.LITTLE_ENDIAN);
        in.get();
        return SessionKey.read(in);
    }

    /// Reads what [#encode()] wrote.
    ///
    /// @throws IllegalArgumentException if it is not a session write
    public static SessionCommand decode(Bytes encoded) {
        if (encoded.length() < 1 + SessionKey.BYTES || encoded.at(0) != 1) {
            throw new IllegalArgumentException("not a session write");
        }
        ByteBuffer in = encoded.asBuffer().order(ByteOrder.LITTLE_ENDIAN);
        in.get();
        SessionKey key = SessionKey.read(in);
        return new SessionCommand(key, Bytes.read(in, in.remaining()));
    }
}
