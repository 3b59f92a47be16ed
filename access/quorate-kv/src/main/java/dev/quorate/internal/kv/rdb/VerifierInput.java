package dev.quorate.internal.kv.rdb;

import dev.quorate.types.Bytes;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Numbers and strings for [RdbVerifier]. Shares no code with [RdbInput] and its library.
final class VerifierInput {
    private final DataInputStream in;

    VerifierInput(InputStream source) {
        in = new DataInputStream(source);
    }

    int code() throws IOException {
        return in.readUnsignedByte();
    }

    long bigEndian() throws IOException {
        return in.readLong();
    }

    long littleEndian(int bytes) throws IOException {
        return VerifierPacks.signed(ByteBuffer.wrap(bytes(bytes)), bytes);
    }

    byte[] bytes(long count) throws IOException {
        byte[] bytes = in.readNBytes(Math.toIntExact(count));
        if (bytes.length < count) {
            throw new EOFException();
        }
        return bytes;
    }

    long number() throws IOException {
        return number(code());
    }

    private long number(int first) throws IOException {
        if (first < 128) {
            return first < 64 ? first : (first - 64) * 256L + code();
        }
        VerifierPacks.require(first <= 129);
        return first == 128 ? Integer.toUnsignedLong(in.readInt()) : in.readLong();
    }

    Bytes string() throws IOException {
        int first = code();
        return switch (first) {
            case 0xc0, 0xc1, 0xc2 -> VerifierPacks.digits(littleEndian(1 << (first - 0xc0)));
            case 0xc3 -> {
                long stored = number();
                long length = number();
                yield expand(ByteBuffer.wrap(bytes(stored)), Math.toIntExact(length));
            }
            default -> Bytes.wrap(bytes(number(first)));
        };
    }

    /// LZF: runs of literal bytes, and references to earlier output.
    private static Bytes expand(ByteBuffer compressed, int length) {
        ByteBuffer out = ByteBuffer.allocate(length);
        while (compressed.hasRemaining()) {
            int control = compressed.get() & 0xff;
            if (control < 32) {
                for (int i = 0; i <= control; i++) {
                    out.put(compressed.get());
                }
            } else {
                int count = 2 + control / 32 + (control / 32 == 7 ? compressed.get() & 0xff : 0);
                int distance = 1 + control % 32 * 256 + (compressed.get() & 0xff);
                for (int i = 0; i < count; i++) {
                    out.put(out.get(out.position() - distance));
                }
            }
        }
        VerifierPacks.require(!out.hasRemaining());
        return Bytes.wrap(out.array());
    }
}
