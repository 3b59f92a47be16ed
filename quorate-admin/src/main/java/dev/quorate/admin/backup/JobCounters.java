package dev.quorate.admin.backup;

import dev.quorate.node.backup.BackupFailed;
import dev.quorate.types.Bytes;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// What a running backup or restore has done so far. Thread-safe.
final class JobCounters {
    private final AtomicInteger vshards = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile long keys;
    private volatile boolean isCancelled;

    /// Makes the job fail at its next progress, or lets a new one run.
    void cancel(boolean cancelled) {
        isCancelled = cancelled;
    }

    /// Fails if the job was cancelled.
    void requireWanted() {
        if (isCancelled) {
            throw new BackupFailed("it was cancelled by an operator");
        }
    }

    void reset() {
        vshards.set(0);
        bytes.set(0);
        keys = 0;
    }

    void addVShards(int count) {
        requireWanted();
        vshards.addAndGet(count);
    }

    void addBytes(long count) {
        requireWanted();
        bytes.addAndGet(count);
    }

    /// Adds the size of each piece when it is taken.
    Iterator<Bytes> counting(Iterator<Bytes> pieces) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return pieces.hasNext();
            }

            @Override
            public Bytes next() {
                Bytes piece = pieces.next();
                addBytes(piece.length());
                return piece;
            }
        };
    }

    void keys(long count) {
        keys = count;
    }

    /// The progress of a running job.
    BackupProgress of(BackupProgress job) {
        return new BackupProgress(
                job.kind(),
                job.directory(),
                job.state(),
                vshards.get(),
                bytes.get(),
                keys,
                job.sentence(),
                job.archive());
    }
}
