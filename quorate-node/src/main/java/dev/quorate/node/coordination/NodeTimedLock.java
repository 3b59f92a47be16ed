package dev.quorate.node.coordination;

import dev.quorate.coordination.ClaimRequest;
import dev.quorate.lock.TimedLock;
import dev.quorate.metadata.ClaimRefusal;
import dev.quorate.metadata.TimedHold;
import dev.quorate.node.RejectedException;
import java.time.Duration;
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
        return commit(metadata, new ClaimRequest.Hold(name, holder, 0, time))
                ? Optional.ofNullable(metadata.view().registry().clients().hold(name, holder))
                        .map(hold -> new NodeTimedLock(metadata, hold))
                : Optional.empty();
    }

    private static boolean commit(MetadataClient metadata, ClaimRequest.Hold request) {
        long nowMicros = Math.max(metadata.nowMicros(), metadata.view().stampMicros());
        try {
            long _ = metadata.commit(request.entry(/* user= */ "", nowMicros));
            return true;
        } catch (RejectedException refused) {
            ClaimRefusal cause = ClaimRefusal.in(refused.outcome().sentence());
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
        return commit(metadata, new ClaimRequest.Hold(hold.name(), hold.holder(), number, time));
    }

    @Override
    public String toString() {
        return "timed lock " + hold.name();
    }
}
