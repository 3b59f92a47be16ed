package dev.quorate.node.coordination;

import dev.quorate.internal.coordination.ClaimRequest;
import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.lock.TimedLock;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/// A timed lock that a node has taken. Thread-safe.
final class NodeTimedLock implements TimedLock {
    private final MetadataClient metadata;
    private final TimedHold hold;
    private final AtomicLong lastNumber = new AtomicLong();

    private NodeTimedLock(MetadataClient metadata, TimedHold hold) {
        this.metadata = metadata;
        this.hold = hold;
    }

    /// Takes a lock; empty if it is held.
    static Optional<TimedLock> take(MetadataClient metadata, String name, Duration time) {
        String holder = UUID.randomUUID().toString();
        try {
            if (!commit(metadata, new ClaimRequest.Hold(name, holder, 0, time))) {
                return Optional.empty();
            }
        } catch (UnknownException unknown) {
            // no other caller could release it
            var _ =
                    metadata.commitInBackground(
                            entryOf(
                                    metadata,
                                    new ClaimRequest.Hold(
                                            name,
                                            holder,
                                            ClientChange.Hold.ABANDON,
                                            Duration.ZERO)),
                            time);
            throw unknown;
        }
        return Optional.ofNullable(metadata.view().registry().clients().hold(name, holder))
                .map(hold -> new NodeTimedLock(metadata, hold));
    }

    private static MetadataEntry entryOf(MetadataClient metadata, ClaimRequest.Hold request) {
        return request.entry(
                /* user= */ "", Math.max(metadata.nowMicros(), metadata.view().stampMicros()));
    }

    private static boolean commit(MetadataClient metadata, ClaimRequest.Hold request) {
        try {
            long _ = metadata.commit(entryOf(metadata, request));
            return true;
        } catch (RejectedException refused) {
            ClaimRefusal cause = ClaimRefusal.of(refused.outcome());
            if (cause == ClaimRefusal.HELD || cause == ClaimRefusal.ENDED) {
                return false;
            }
            throw refused;
        }
    }

    @Override
    public long token() {
        return hold.token();
    }

    @Override
    public boolean keepFor(Duration time) {
        long number = lastNumber.incrementAndGet();
        ClaimRequest.Hold request = new ClaimRequest.Hold(hold.name(), hold.holder(), number, time);
        boolean wasInterrupted = Thread.interrupted();
        try {
            return commit(metadata, request);
        } catch (UnknownException | RejectedException failure) {
            if (Thread.currentThread().isInterrupted()) {
                var _ =
                        metadata.commitInBackground(
                                entryOf(metadata, request),
                                Duration.of(
                                        hold.endsAtMicros() - metadata.nowMicros(),
                                        ChronoUnit.MICROS));
                throw new UnknownException(
                        "the thread was interrupted; the change of the lock continues");
            }
            throw failure;
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public String toString() {
        return "timed lock " + hold.name();
    }
}
