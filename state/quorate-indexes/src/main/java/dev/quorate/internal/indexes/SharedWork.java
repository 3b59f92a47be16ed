package dev.quorate.internal.indexes;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// Parts of one step of an index, which its thread does with the help of idle ones (rule G11). It
/// never waits for a helper that has not begun, so the threads cannot deadlock.
final class SharedWork {
    interface Part {
        void run() throws IOException;
    }

    private final Queue<Part> parts;
    private final CountDownLatch unfinished;
    private volatile @Nullable Throwable failure;

    private SharedWork(List<Part> parts) {
        this.parts = new ConcurrentLinkedQueue<>(parts);
        unfinished = new CountDownLatch(parts.size());
    }

    /// Returns when all parts have ended, and throws the failure of one of them.
    static void run(List<Part> parts, int threads, IndexEnvironment environment)
            throws IOException {
        SharedWork work = new SharedWork(parts);
        for (int i = 1; i < Math.min(threads, parts.size()); i++) {
            environment.schedule(0, work::takeParts);
        }
        work.takeParts();
        work.await();
    }

    private void takeParts() {
        for (Part part = parts.poll(); part != null; part = parts.poll()) {
            try {
                if (failure == null) {
                    part.run();
                }
            } catch (IOException | RuntimeException | Error thrown) {
                failure = thrown;
            } finally {
                unfinished.countDown();
            }
        }
    }

    private void await() throws IOException {
        try {
            unfinished.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        Throwable thrown = failure;
        if (thrown != null) {
            throw IOUtils.rethrowAlways(thrown);
        }
    }
}
