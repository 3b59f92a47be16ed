package dev.quorate.internal.node.coordination;

import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// The application's side of one call to a [CoordinatorLoop], and of the holding that it may
/// create. Thread-safe.
public final class CallHandle {
    private static final Duration RELEASE = Duration.ofSeconds(5);

    final long id;
    final boolean createsHolding;
    final CompletableFuture<CallResult> result = new CompletableFuture<>();
    public final HoldingEvent draining = new HoldingEvent();
    public final HoldingEvent lost = new HoldingEvent();
    private final CoordinatorLoop loop;

    CallHandle(CoordinatorLoop loop, long id, CoordinationCall call) {
        this.loop = loop;
        this.id = id;
        createsHolding =
                call instanceof CoordinationCall.Lock
                        || call instanceof CoordinationCall.Enlist
                        || call instanceof CoordinationCall.Hold;
    }

    /// Waits for the result. An interruption cancels the call, and stays set.
    public CallResult await() {
        try {
            return result.get();
        } catch (InterruptedException _) {
            loop.cancel(id);
            Thread.currentThread().interrupt();
            return result.join();
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Waits for a call that can miss its limit.
    ///
    /// @return whether it has succeeded
    public boolean succeeds() throws InterruptedException {
        if (!(await() instanceof CallResult.Done) && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return outcome().isPresent();
    }

    /// Waits for the value of a call that either succeeds or fails.
    public long value() {
        return outcome().orElseThrow();
    }

    private OptionalLong outcome() {
        return switch (await()) {
            case CallResult.Done(long value) -> OptionalLong.of(value);
            case CallResult.Missed() -> OptionalLong.empty();
            case CallResult.Refused(var outcome) -> throw new RejectedException(outcome);
            case CallResult.InDoubt(String message) -> throw new UnknownException(message);
        };
    }

    public boolean isHeld() {
        return loop.step(coordinator -> coordinator.isHeld(id));
    }

    /// See [dev.quorate.internal.coordination.Coordinator#leaseNanos].
    public long leaseNanos() {
        return loop.step(coordinator -> coordinator.leaseNanos(id));
    }

    public boolean isFirst() {
        return loop.step(coordinator -> coordinator.isFirst(id));
    }

    public boolean awaitFirst(Duration limit) throws InterruptedException {
        try {
            return loop.start(new CoordinationCall.AwaitFirst(id), limit).succeeds();
        } catch (RejectedException _) {
            return false; // the node is stopping, so the holding is lost
        }
    }

    /// Ends the holding. If group 0 does not reply, its removal continues in the background.
    public void release() {
        var _ = loop.start(new CoordinationCall.Release(id), RELEASE).await();
        lost.awaitDelivery(System.nanoTime() + HoldingEvent.DELIVERY_NANOS_MAX);
    }
}
