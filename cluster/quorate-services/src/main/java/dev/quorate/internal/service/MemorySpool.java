package dev.quorate.internal.service;

import dev.quorate.api.StateMachine.SnapshotReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A [Spool] that keeps each written piece as an array.
final class MemorySpool implements Spool {
    private final List<byte[]> pieces = new ArrayList<>();
    private long written;

    @Override
    public void write(byte[] bytes, int offset, int length) {
        if (length > 0) {
            pieces.add(Arrays.copyOfRange(bytes, offset, offset + length));
            written += length;
        }
    }

    @Override
    public long length() {
        return written;
    }

    @Override
    public SnapshotReader reader() {
        return new SnapshotReader() {
            private int piece;
            private int at;

            @Override
            public int read(byte[] bytes, int offset, int length) {
                if (piece == pieces.size()) {
                    return -1;
                }
                byte[] source = pieces.get(piece);
                int count = Math.min(length, source.length - at);
                System.arraycopy(source, at, bytes, offset, count);
                at += count;
                if (at == source.length) {
                    piece++;
                    at = 0;
                }
                return count;
            }
        };
    }

    @Override
    public void close() {
        // memory only
    }
}
