package dev.quorate.internal.rows.engine;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The memory of all [RowCache]s of a node. When it is full, the largest cache shrinks; one that is
/// not in use counts as larger. So a busy group gets what idle ones do not need. Thread-safe.
final class CacheMemory {

    /// The changes of one group are copied while its commands wait: about 10 ms for this size.
    private static final long CHANGED_BYTES_MAX = 32 << 20;

    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();
    private final List<RowCache> caches = new CopyOnWriteArrayList<>();
    private final ReentrantLock reclaiming = new ReentrantLock();

    /// Free segments: as garbage they would fill the old generation.
    private final ArrayDeque<byte[]> spare = new ArrayDeque<>();

    CacheMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(RowCache cache) {
        caches.add(cache);
    }

    void remove(RowCache cache) {
        caches.remove(cache);
    }

    /// An array with any content.
    byte[] allocate(int length) {
        count(length);
        synchronized (spare) {
            if (length == RowArena.SEGMENT_BYTES && !spare.isEmpty()) {
                return spare.removeLast();
            }
            if (!spare.isEmpty() && !hasRoomForSpare(0)) {
                spare.removeFirst();
            }
        }
        return new byte[length];
    }

    void free(byte[] segment) {
        count(-segment.length);
        synchronized (spare) {
            if (segment.length == RowArena.SEGMENT_BYTES && hasRoomForSpare(1)) {
                spare.add(segment);
            }
        }
    }

    private boolean hasRoomForSpare(int more) {
        return used.get() + (long) (spare.size() + more) * RowArena.SEGMENT_BYTES <= bytesMax;
    }

    /// Counts memory that is not allocated here.
    void count(long bytes) {
        used.addAndGet(bytes);
    }

    long usedBytes() {
        return used.get();
    }

    /// Whether caches should prepare to shrink.
    boolean isShort() {
        return used.get() > bytesMax / 4 * 3;
    }

    boolean isFull() {
        return used.get() > bytesMax;
    }

    /// Size of one group's changes from which on they are written.
    long changedBytesMax() {
        return Math.min(CHANGED_BYTES_MAX, bytesMax / 4);
    }

    /// Whether a cache of this size is so small that it need not wait for the engine if memory is
    /// full.
    boolean isSmall(long bytes) {
        return bytes <= bytesMax / 4 / Math.max(1, caches.size());
    }

    /// Shrinks caches while memory is full and there are rows that the engine has. The caller must
    /// not hold the lock of a cache.
    void reclaim() {
        if (!isFull() || !reclaiming.tryLock()) {
            return;
        }
        try {
            for (RowCache largest = largest();
                    largest != null;
                    largest = isFull() ? largest() : null) {
                largest.shrink();
            }
        } finally {
            reclaiming.unlock();
        }
    }

    private @Nullable RowCache largest() {
        RowCache largest = null;
        long most = 0;
        for (RowCache cache : caches) {
            long weight = cache.weigh();
            if (weight > most) {
                most = weight;
                largest = cache;
            }
        }
        return largest;
    }
}
