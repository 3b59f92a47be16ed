package dev.quorate.client;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.SessionClaim;
import dev.quorate.internal.lock.EventFutures;
import dev.quorate.internal.lock.Holders;
import dev.quorate.lock.Candidacy;
import dev.quorate.lock.FencedLock;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A claim in the session of a client: a lock, a candidacy or an announcement. It is lost when the
/// session cannot be renewed for two thirds of its lifetime. Thread-safe.
public final class RemoteLock implements FencedLock, Candidacy {
    private final ClientCalls calls;
    private final SessionClaim.Spec spec;
    private final CompletableFuture<SessionClaim> claim = new CompletableFuture<>();
    private final CompletableFuture<Optional<RemoteLock>> given = new CompletableFuture<>();
    private final CountDownLatch decided = new CountDownLatch(1);
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final EventFutures<Void> lostFutures = new EventFutures<>(lost);
    private final Holders holders;
    private final Holders.Claim held = new Held();
    private final @Nullable Thread owner;
    private volatile long token;
    private volatile boolean isWatched;
    private volatile boolean isShared;
    private volatile boolean isStopped;

    private RemoteLock(
            ClientCalls calls, Holders holders, SessionClaim.Spec spec, @Nullable Thread owner) {
        this.holders = holders;
        this.owner = owner;
        this.calls = calls;
        this.spec = spec;
    }

    private static RemoteLock start(
            ClientCalls calls, Holders holders, SessionClaim.Spec spec, @Nullable Thread owner) {
        RemoteLock lock = new RemoteLock(calls, holders, spec, owner);
        calls.driver().run(core -> lock.claim.complete(core.claim(spec, lock.new Events())));
        return lock;
    }

    /// Waits for a claim; empty if others held the lock all the time.
    static Optional<RemoteLock> claim(ClientCalls calls, Holders holders, SessionClaim.Spec spec)
            throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        RemoteLock lock = start(calls, holders, spec, Thread.currentThread());
        try {
            return lock.given.get();
        } catch (InterruptedException interrupt) {
            var _ = lock.closeAsync();
            throw interrupt;
        } catch (ExecutionException failure) {
            throw (CallRejectedException)
                    Objects.requireNonNull(failure.getCause()).fillInStackTrace();
        }
    }

    /// Like [#claim]. A lock that the future cannot take any more, after a cancellation or a
    /// timeout of the caller, is released.
    static <T> CompletableFuture<T> claimAsync(
            ClientCalls calls,
            Holders holders,
            SessionClaim.Spec spec,
            Function<Optional<RemoteLock>, T> mapper) {
        RemoteLock lock = start(calls, holders, spec, /* owner= */ null);
        ClaimFuture<T> result = new ClaimFuture<>();
        var _ =
                lock.given
                        .thenApply(mapper)
                        .whenCompleteAsync(
                                (value, failure) -> {
                                    if (failure != null) {
                                        result.completeExceptionally(failure);
                                    } else if (result.isAbandoned()) {
                                        result.cancel(false);
                                    } else {
                                        result.complete(value);
                                    }
                                },
                                calls.driver().callbacks());
        var _ =
                ClaimFuture.unseen(() ->
                        result.whenComplete((value, _) -> {
                            // `completeOnTimeout` gives the future a value of the caller
                            if (!lock.equals(value) && !Optional.of(lock).equals(value)) {
                                var _ = lock.closeAsync();
                            }
                        }));
        return result;
    }

    @Override
    public long token() {
        noteUse();
        return token;
    }

    @Override
    public boolean isHeld() {
        noteUse();
        return !isStopped && calls.driver().get(_ -> claim.join().isFirst());
    }

    @Override
    public boolean isLeader() {
        return isHeld();
    }

    @Override
    public boolean awaitElected(Duration limit) throws InterruptedException {
        return decided.await(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS) && isHeld();
    }

    @Override
    public CompletableFuture<Void> lost() {
        noteUse();
        isWatched = true;
        return lostFutures.next();
    }

    /// Releases the claim, and waits for the cluster within the client's deadline. After that the
    /// release goes on in the background.
    @Override
    public void close() {
        calls.awaitRelease(release());
    }

    /// Like [#close], without blocking.
    public CompletableFuture<Void> closeAsync() {
        return release().thenRunAsync(() -> {}, calls.driver().callbacks());
    }

    /// Gives each future with callbacks a thread of its own, so one that blocks delays no other.
    ///
    /// @return completes when all callbacks have returned
    private CompletableFuture<Void> notifyLoss() {
        Executor threads = calls.driver().callbacks();
        return CompletableFuture.supplyAsync(
                        () -> {
                            lost.complete(null);
                            return lostFutures.all().stream()
                                    .map(one ->
                                            CompletableFuture.runAsync(
                                                    () -> lostFutures.deliver(one),
                                                    one.getNumberOfDependents() == 0
                                                            ? Runnable::run
                                                            : threads))
                                    .toArray(CompletableFuture<?>[]::new);
                        },
                        threads)
                .thenCompose(CompletableFuture::allOf);
    }

    private void noteUse() {
        if (!Thread.currentThread().equals(owner)) {
            isShared = true;
        }
    }

    private CompletableFuture<Void> release() {
        if (lost.complete(null)) {
            lostFutures.all().forEach(lostFutures::deliver);
        }
        CompletableFuture<Void> released = new CompletableFuture<>();
        calls.driver().run(_ -> claim.join().release(() -> released.complete(null)));
        decided.countDown();
        holders.remove(held);
        return released;
    }

    @Override
    public String toString() {
        return spec.kind().name().toLowerCase(Locale.ROOT) + " " + spec.name();
    }

    private final class Held implements Holders.Claim {
        @Override
        public boolean isLost() {
            return lost.isDone();
        }

        @Override
        public boolean isFirst() {
            return isHeld();
        }

        @Override
        public boolean isShared() {
            return isShared;
        }

        @Override
        public boolean isWatched() {
            return isWatched;
        }

        @Override
        public CompletableFuture<?> reportLoss() {
            isStopped = true;
            decided.countDown();
            return notifyLoss();
        }

        @Override
        public String toString() {
            return RemoteLock.this.toString();
        }
    }

    private final class Events implements SessionClaim.Listener {
        @Override
        public void given(long fencingToken) {
            token = fencingToken;
            if (spec.kind() == SessionClaim.Kind.SERVICE || holders.add(held, owner)) {
                given.complete(Optional.of(RemoteLock.this));
            } else {
                // it ends with the session
                given.completeExceptionally(
                        new CallRejectedException("CLOSED", "the client is closed"));
            }
        }

        @Override
        public void first() {
            decided.countDown();
        }

        @Override
        public void lost() {
            decided.countDown();
            var _ = notifyLoss();
        }

        @Override
        public void missed() {
            given.complete(Optional.empty());
        }

        @Override
        public void failed(CallEnd.NotApplied cause) {
            given.completeExceptionally(new CallRejectedException(cause.code(), cause.sentence()));
        }
    }
}
