package dev.quorate.internal.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The locks and candidacies that a node or a client has given out. Before it releases them in an
/// orderly end, it reports them as lost, and waits until their holders have closed them (rule C10).
/// Thread-safe.
public final class Holders {
    /// How long the holders may take to stop.
    public static final Duration GRACE = Duration.ofSeconds(10);

    private static final System.Logger LOG = System.getLogger(Holders.class.getName());
    private static final int SWEEP_MIN = 64;

    /// With the thread that has got each one, if that is known.
    private final Map<Claim, Optional<Thread>> open = new HashMap<>();

    private int sweepSize = SWEEP_MIN;
    private boolean isStopping;
    private @Nullable Thread stopper;

    /// A lock or a candidacy. No method may use [Holders].
    public interface Claim {
        /// Whether its loss was reported.
        boolean isLost();

        /// Whether it holds or leads now.
        boolean isFirst();

        /// Whether another thread than the one that has got it has used it.
        default boolean isShared() {
            return false;
        }

        /// Whether the application has asked to be told of a loss.
        boolean isWatched();

        /// Reports it as lost, although the cluster still has it.
        ///
        /// @return completes when the application was told
        CompletableFuture<?> reportLoss();
    }

    /// Creates the register of a node or a client.
    public Holders() {}

    /// Adds a claim that the application is about to get.
    ///
    /// @return false if the end has begun, so that the claim must be released instead
    public synchronized boolean add(Claim claim, @Nullable Thread owner) {
        if (open.size() >= sweepSize && !isStopping) {
            open.keySet().removeIf(Claim::isLost);
            sweepSize = Math.max(SWEEP_MIN, 2 * open.size());
        }
        if (!isStopping) {
            open.put(claim, Optional.ofNullable(owner));
        }
        return !isStopping;
    }

    /// The application has closed a claim.
    public synchronized void remove(Claim claim) {
        open.remove(claim);
        notifyAll();
    }

    /// Whether a thread has got a claim that is still open, or is the one that stops.
    public synchronized boolean isOwner(Thread thread) {
        return thread.equals(stopper) || open.containsValue(Optional.of(thread));
    }

    /// Whether [#stop] was called.
    public synchronized boolean isStopping() {
        return isStopping;
    }

    /// Reports all claims as lost, and waits for their holders. It does not wait for a claim that
    /// only the calling thread has used, or only one that has ended without leaving a listener. An
    /// interrupt stays set.
    ///
    /// @return whether the claims may be released; otherwise they must expire
    public boolean stop(Duration grace) {
        long untilNanos = System.nanoTime() + grace.toNanos();
        List<Claim> working = new ArrayList<>();
        List<CompletableFuture<?>> reports = new ArrayList<>();
        begin().forEach((claim, owner) -> {
            boolean isIdle =
                    owner.filter(one ->
                                    one.equals(Thread.currentThread())
                                            || !(one.isAlive() || claim.isWatched()))
                            .isPresent();
            if ((!isIdle || claim.isShared()) && claim.isFirst()) {
                working.add(claim);
            }
            reports.add(claim.reportLoss());
        });
        CompletableFuture.allOf(reports.toArray(new CompletableFuture<?>[0]))
                .completeOnTimeout(null, grace.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        awaitClosed(working, untilNanos);
        if (!working.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The holders of "
                            + working
                            + " have not stopped within "
                            + grace.toSeconds()
                            + " s, so the locks are not released, but expire. Close a lock when"
                            + " lost() completes.");
        }
        return working.isEmpty();
    }

    private synchronized Map<Claim, Optional<Thread>> begin() {
        isStopping = true;
        stopper = Thread.currentThread();
        return new HashMap<>(open);
    }

    /// Removes the claims that are closed in time from the list.
    private synchronized void awaitClosed(List<Claim> working, long untilNanos) {
        boolean isInterrupted = false;
        working.retainAll(open.keySet());
        while (!working.isEmpty() && untilNanos - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, untilNanos - System.nanoTime());
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
            working.retainAll(open.keySet());
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
