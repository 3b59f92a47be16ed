package dev.quorate.internal.raft;

/// The sliding window of appends that one follower has not acknowledged, limited in messages and
/// bytes. A ring buffer, so sending allocates nothing.
final class InflightAppends {
    private final long[] lastIndexes;
    private final int[] sizes;
    private long bytesMax;
    private int head;
    private int count;
    private long bytes;

    InflightAppends(RaftConfig.Limits limits) {
        lastIndexes = new long[limits.inflightMessages()];
        sizes = new int[limits.inflightMessages()];
        bytesMax = limits.inflightBytes();
    }

    void limit(RaftConfig.Limits limits) {
        bytesMax = limits.inflightBytes();
    }

    boolean isEmpty() {
        return count == 0;
    }

    /// Whether another append may be sent. It may exceed the limit of bytes, or a large entry would
    /// never leave.
    boolean hasRoom() {
        return count < sizes.length && bytes < bytesMax;
    }

    void add(long lastIndex, int appendBytes) {
        int slot = (head + count) % sizes.length;
        lastIndexes[slot] = lastIndex;
        sizes[slot] = appendBytes;
        count++;
        bytes += appendBytes;
    }

    /// Removes the appends that end at or before an index.
    void acknowledge(long matchIndex) {
        while (count > 0 && lastIndexes[head] <= matchIndex) {
            bytes -= sizes[head];
            head = (head + 1) % sizes.length;
            count--;
        }
    }

    void clear() {
        count = 0;
        bytes = 0;
    }
}
