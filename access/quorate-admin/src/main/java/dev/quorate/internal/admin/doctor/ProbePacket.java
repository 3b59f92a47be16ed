package dev.quorate.internal.admin.doctor;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A padded QUIC packet with a reserved version, and its reply. A QUIC server answers it with a
/// small Version Negotiation packet that repeats the connection ids, and keeps no state (RFC 9000,
/// sections 6 and 17.2.1). So the ports of all releases can be probed.
public final class ProbePacket {
    /// The smallest probe: more than twice the size of a reply.
    static final int BYTES_MIN = 64;

    private static final byte INITIAL = (byte) 0xC0;
    private static final int RESERVED_VERSION = 0x1a2a3a4a;
    private static final int NEGOTIATION = 0;
    private static final int QUIC_V1 = 1;
    private static final byte ID_BYTES = Long.BYTES;
    private static final int VERSION_AT = 1;
    private static final int ID_AT = 6;
    private static final int HEADER_BYTES = 23;

    private ProbePacket() {}

    static byte[] request(long id, int bytes) {
        return header(bytes, RESERVED_VERSION, id).array();
    }

    /// The reply to a probe, which is always smaller than the probe; null for any other packet.
    public static byte @Nullable [] reply(byte[] packet, int length) {
        ByteBuffer in = ByteBuffer.wrap(packet);
        if (length < BYTES_MIN
                || in.get(0) != INITIAL
                || in.getInt(VERSION_AT) != RESERVED_VERSION) {
            return null;
        }
        return header(HEADER_BYTES + Integer.BYTES, NEGOTIATION, in.getLong(ID_AT))
                .putInt(QUIC_V1)
                .array();
    }

    /// The id of the probe that a packet answers; empty if it is no reply.
    static OptionalLong answered(byte[] packet, int length) {
        ByteBuffer in = ByteBuffer.wrap(packet);
        return length >= HEADER_BYTES && in.getInt(VERSION_AT) == NEGOTIATION
                ? OptionalLong.of(in.getLong(ID_AT))
                : OptionalLong.empty();
    }

    private static ByteBuffer header(int bytes, int version, long id) {
        return ByteBuffer.allocate(bytes)
                .put(INITIAL)
                .putInt(version)
                .put(ID_BYTES)
                .putLong(id)
                .put(ID_BYTES)
                .putLong(id);
    }
}
