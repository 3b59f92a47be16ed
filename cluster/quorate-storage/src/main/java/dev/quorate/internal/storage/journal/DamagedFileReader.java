package dev.quorate.internal.storage.journal;

import dev.quorate.internal.storage.Disk;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/// Reads damaged files. Unreadable places are returned as zeros, which are never a valid record: a
/// bad sector is treated like corrupted bytes (rules R5, R7).
///
/// Remembers unreadable places, because a disk may retry for seconds before it reports one.
final class DamagedFileReader {
    private static final int PIECE_BYTES = 1 << 16;

    private final Disk disk;
    private final String file;
    private final TreeMap<Long, Long> lost = new TreeMap<>();

    DamagedFileReader(Disk disk, String file) {
        this.disk = disk;
        this.file = file;
    }

    /// Like [Disk#read], but does not fail for a bad sector.
    int read(long offset, ByteBuffer target) {
        int start = target.position();
        int limit = target.limit();
        while (target.hasRemaining()) {
            long at = offset + target.position() - start;
            long resumes = lostUntil(at);
            if (resumes > at) {
                zeros(target, (int) Math.min(resumes - at, target.remaining()));
                continue;
            }
            Long next = lost.higherKey(at);
            int length =
                    next == null
                            ? target.remaining()
                            : (int) Math.min(next - at, target.remaining());
            int before = target.position();
            target.limit(before + length);
            try {
                if (disk.read(file, at, target) < length) {
                    break; // the file ends
                }
            } catch (Disk.Unreadable bad) {
                target.position(before);
                remember(bad, at, length);
            } finally {
                target.limit(limit);
            }
        }
        return target.position() - start;
    }

    /// Rewrites all readable bytes in place and skips the unreadable ones.
    void rewrite(long from, long to) {
        for (long at = from; at < to; ) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, to - at));
            int length = read(at, bytes);
            if (length == 0) {
                return; // the file ends
            }
            long end = at + length;
            for (long sound = lostUntil(at); sound < end; ) {
                Long bad = lost.higherKey(sound);
                long next = bad == null ? end : Math.min(bad, end);
                bytes.limit((int) (next - at)).position((int) (sound - at));
                disk.write(file, sound, bytes);
                sound = lostUntil(next);
            }
            at = end;
        }
    }

    /// Whether some bytes between `from` and `to` are unreadable.
    boolean isLost(long from, long to) {
        Map.Entry<Long, Long> last = lost.lowerEntry(to);
        return last != null && last.getValue() > from;
    }

    /// First readable position from `at` on.
    private long lostUntil(long at) {
        Map.Entry<Long, Long> place = lost.floorEntry(at);
        return place == null ? at : Math.max(at, place.getValue());
    }

    private void remember(Disk.Unreadable bad, long at, int length) {
        if (bad.to() <= bad.from() || bad.to() <= at || bad.from() >= at + length) {
            throw new Disk.StorageFailure(
                    "%s: reading at %d, %d bytes, failed with an error outside of that range"
                            .formatted(file, at, length),
                    bad);
        }
        lost.merge(bad.from(), bad.to(), Math::max);
    }

    private static void zeros(ByteBuffer target, int count) {
        target.put(new byte[count]);
    }
}
