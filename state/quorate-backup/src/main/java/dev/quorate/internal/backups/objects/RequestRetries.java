package dev.quorate.internal.backups.objects;

import dev.quorate.internal.node.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repeats the requests of one long job to a bucket, so that it outlasts an outage (rule B4).
/// Thread-safe.
public final class RequestRetries {
    private static final Logger LOG = LoggerFactory.getLogger(RequestRetries.class);

    /// The first and the longest backoff, as parts of the limit.
    private static final int FIRST_DIVISOR = 3_000;

    private static final int LAST_DIVISOR = 100;

    private final Scheduler scheduler;
    private final long retryLimitNanos;

    // guarded by this
    private final Set<Thread> sending = new HashSet<>();

    /// A wrong address must fail quickly, so retries begin with the first reply.
    private volatile boolean hasReplied;

    private volatile boolean hasEnded;

    interface Request<T extends @Nullable Object> {
        T send() throws IOException;
    }

    /// Creates the retries of a job.
    ///
    /// @param retryLimit how long one request may keep failing
    public RequestRetries(Scheduler scheduler, Duration retryLimit) {
        this.scheduler = scheduler;
        retryLimitNanos = retryLimit.toNanos();
    }

    /// The same store with these retries. A directory has no outages that pass by themselves.
    public ObjectStore around(ObjectStore store) {
        return store instanceof DirectoryStore ? store : new RetriedStore(store, this);
    }

    /// Ends the requests in flight. Later ones, which clean up, are sent once.
    public synchronized void cancel() {
        hasEnded = true;
        sending.forEach(Thread::interrupt);
    }

    <T extends @Nullable Object> T repeat(Request<T> request) throws IOException {
        long beganNanos = scheduler.nanos();
        for (long pauseNanos = retryLimitNanos / FIRST_DIVISOR;
                ;
                pauseNanos = Math.min(2 * pauseNanos, retryLimitNanos / LAST_DIVISOR)) {
            try {
                return attempt(request);
            } catch (IOException failed) {
                if (scheduler.nanos() - beganNanos >= retryLimitNanos) {
                    hasEnded = true;
                }
                if (failed instanceof ObjectStore.Refused
                        || !hasReplied
                        || hasEnded
                        || Thread.currentThread().isInterrupted()) {
                    throw failed;
                }
                LOG.debug("Retrying: {}", failed.getMessage());
                scheduler.sleep(pauseNanos);
            }
        }
    }

    private <T extends @Nullable Object> T attempt(Request<T> request) throws IOException {
        synchronized (this) {
            sending.add(Thread.currentThread());
        }
        try {
            T reply = request.send();
            hasReplied = true;
            return reply;
        } finally {
            synchronized (this) {
                sending.remove(Thread.currentThread());
                if (hasEnded) {
                    var _ = Thread.interrupted();
                }
            }
        }
    }
}
