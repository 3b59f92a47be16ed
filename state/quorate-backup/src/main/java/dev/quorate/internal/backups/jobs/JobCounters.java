package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.RequestRetries;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// What a running backup or restore has done so far. Thread-safe.
final class JobCounters {
    private final AtomicInteger vshards = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile long keys;
    private volatile boolean isCancelled;

    private volatile RequestRetries retries = newRetries();

    private static RequestRetries newRetries() {
        return new RequestRetries(SystemScheduler.INSTANCE, ArchiveTiming.DEFAULT.retryLimit());
    }

    /// Another job begins.
    void begin() {
        reset();
        isCancelled = false;
        retries = newRetries();
    }

    /// For the job's requests to a bucket.
    RequestRetries retries() {
        return retries;
    }

    /// Makes the job fail at its next progress, and ends its requests.
    void cancel() {
        isCancelled = true;
        retries.cancel();
    }

    /// Fails if the job was cancelled.
    void requireWanted() {
        if (isCancelled) {
            throw new BackupFailed.Cancelled();
        }
    }

    /// Runs the job. A request that was cancelled is not the cause of its failure.
    String unlessCancelled(BackupJobs.Work job) throws IOException {
        try {
            return job.run();
        } catch (IOException | UncheckedIOException failed) {
            requireWanted();
            throw failed;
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
