package dev.quorate.internal.service;

import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.nio.ByteBuffer;

/// Copies and compares encoded states piece by piece.
public final class StateStreams {
    static final int PIECE_BYTES = 1 << 16;

    private StateStreams() {}

    public static void write(Bytes content, SnapshotWriter out) {
        ByteBuffer source = content.asBuffer();
        byte[] piece = new byte[Math.min(PIECE_BYTES, content.length())];
        while (source.hasRemaining()) {
            int count = Math.min(piece.length, source.remaining());
            source.get(piece, 0, count);
            out.write(piece, 0, count);
        }
    }

    /// @throws MalformedBytes if the input is shorter
    static void copy(SnapshotReader in, long length, SnapshotWriter out) {
        if (length < 0) {
            throw new MalformedBytes("a saved state has a part of " + length + " bytes");
        }
        byte[] piece = new byte[(int) Math.min(PIECE_BYTES, length)];
        long left = length;
        while (left > 0) {
            int count = in.read(piece, 0, (int) Math.min(piece.length, left));
            if (count < 0) {
                throw new MalformedBytes("a saved state lacks its last " + left + " bytes");
            }
            out.write(piece, 0, count);
            left -= count;
        }
    }

    static Bytes read(SnapshotReader in, long length) {
        BytesWriter all = new BytesWriter();
        copy(in, length, (piece, _, count) -> all.raw(piece, count));
        return all.finish();
    }

    public static Bytes readAll(SnapshotReader in) {
        BytesWriter all = new BytesWriter();
        byte[] piece = new byte[4_096];
        for (int count = 0; count >= 0; count = in.read(piece, 0, piece.length)) {
            all.raw(piece, count);
        }
        return all.finish();
    }

    static boolean areEqual(Spool one, Spool other) {
        SnapshotReader first = one.reader();
        SnapshotReader second = other.reader();
        boolean isEqual = one.length() == other.length();
        for (long left = one.length(); isEqual && left > 0; left -= PIECE_BYTES) {
            long count = Math.min(left, PIECE_BYTES);
            isEqual = read(first, count).equals(read(second, count));
        }
        return isEqual;
    }
}
