package dev.quorate.internal.json;

import dev.quorate.api.StateMachine.SnapshotReader;
import java.io.InputStream;

/// The input of a parser. Keeps the bytes of its last read and the one after them, so that
/// [OrderReader] can look at the white space that the parser skips.
final class RecentInput extends InputStream {
    /// More than a parser buffers.
    private static final int KEPT_BYTES = 1 << 15;

    private static final int READ_BYTES_MAX = KEPT_BYTES / 4;

    private final SnapshotReader source;
    private final byte[] ring = new byte[KEPT_BYTES];
    private long fetched;
    private long passed;

    RecentInput(SnapshotReader source) {
        this.source = source;
    }

    /// The byte at a position that was read recently, or is read next; -1 after the end.
    int at(long position) {
        while (fetched <= position) {
            int start = (int) (fetched % KEPT_BYTES);
            int count = source.read(ring, start, Math.min(READ_BYTES_MAX, KEPT_BYTES - start));
            if (count < 0) {
                return -1;
            }
            fetched += count;
        }
        return ring[(int) (position % KEPT_BYTES)] & 0xFF;
    }

    @Override
    public int read() {
        return at(passed++);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
        if (at(passed) < 0) {
            return -1;
        }
        int start = (int) (passed % KEPT_BYTES);
        int count = (int) Math.min(fetched - passed, Math.min(length, KEPT_BYTES - start));
        System.arraycopy(ring, start, bytes, offset, count);
        passed += count;
        return count;
    }
}
