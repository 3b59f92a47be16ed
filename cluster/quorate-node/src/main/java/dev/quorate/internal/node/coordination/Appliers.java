package dev.quorate.internal.node.coordination;

import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.feed.ApplierCursor;
import dev.quorate.internal.feed.Delivery;
import dev.quorate.internal.feed.MetadataBacklog;
import dev.quorate.internal.metadata.InstallUnsupported;
import dev.quorate.internal.node.boundary.CallbackLoop;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.UnknownException;
import dev.quorate.node.coordination.Subscription;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the appliers that the application has registered on a node, and watches them. Used by
/// [dev.quorate.node.Quorate]. Thread-safe; no applier is called under a lock.
public final class Appliers {
    private static final Logger LOG = LoggerFactory.getLogger(Appliers.class);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration CONFIRM = Duration.ofSeconds(2);

    private final GroupZero zero;
    private final LongSupplier nanos;
    private final MetadataBacklog backlog = new MetadataBacklog();
    private final Set<Feed> feeds = new LinkedHashSet<>();
    private boolean isClosed;

    /// The entries that an applier is registered for.
    public interface Source {
        /// What follows a position; null for nothing yet.
        @Nullable Delivery after(long position);

        /// Whether there is nothing to apply after a position, up to an index that the node has.
        default boolean isEmptyBetween(long position, long index) {
            return false;
        }
    }

    /// @param nanos the monotonic clock
    public Appliers(GroupZero zero, LongSupplier nanos) {
        this.zero = zero;
        this.nanos = nanos;
    }

    /// Takes what the node has applied; does not block.
    public synchronized void advance(NodeEffect.MetadataApplied applied) {
        backlog.advance(applied.entries(), applied.state());
        notifyAll();
    }

    /// Which applier has failed or stalled; empty if none has. Logs each stall once.
    public synchronized String trouble() {
        return feeds.stream()
                .map(Feed::trouble)
                .filter(one -> !one.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /// Ends all subscriptions. The node has waited for running appliers before.
    public synchronized void close() {
        isClosed = true;
        feeds.forEach(feed -> feed.loop.stop());
        feeds.clear();
    }

    public synchronized MetadataView view() {
        MetadataView published = zero.view();
        return published.index() > backlog.state().index() ? published : backlog.state().view();
    }

    public synchronized @Nullable Delivery allAfter(long position) {
        return backlog.after(position);
    }

    private synchronized @Nullable Delivery firstEntries() {
        return backlog.entriesAfter(0);
    }

    /// Whether this node has an applier, and all of them have applied their entries up to an index.
    public synchronized boolean haveApplied(long index) {
        return Math.min(index(), zero.view().index()) >= index
                && !feeds.isEmpty()
                && feeds.stream().allMatch(feed -> feed.hasApplied(index));
    }

    /// See [dev.quorate.node.coordination.ClusterMetadata#awaitApplied].
    public synchronized boolean awaitApplied(long index, long untilNanos)
            throws InterruptedException {
        while (!haveApplied(index)) {
            if (isClosed) {
                throw new UnknownException(
                        "the node has stopped before entry " + index + " was applied");
            }
            for (Feed feed : feeds) {
                if (!feed.failure.isEmpty() && !feed.hasApplied(index)) {
                    throw new IllegalStateException(feed.failure);
                }
            }
            long leftNanos = untilNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(leftNanos, PAUSE.toNanos()));
        }
        return true;
    }

    /// Feeds an applier from a source, which `kind` names in messages.
    public synchronized Subscription start(
            String kind, MetadataApplier applier, long after, Source source) {
        Feed feed = new Feed(kind, applier, new ApplierCursor(after), source);
        feeds.removeIf(old -> old.applier.equals(applier) && !old.failure.isEmpty());
        Subscription subscription = Subscription.start("quorate-" + kind, feed.loop, feed::run);
        feeds.add(feed);
        subscription.onClose(() -> remove(feed));
        if (isClosed) {
            close();
        }
        return subscription;
    }

    private synchronized void remove(Feed feed) {
        feeds.remove(feed);
    }

    private synchronized boolean isOpen(Feed feed) {
        return feeds.contains(feed) && !feed.loop.isStopped();
    }

    private synchronized long index() {
        return backlog.state().index();
    }

    private synchronized void awaitBeyond(long seen) throws InterruptedException {
        while (index() <= seen) {
            wait();
        }
    }

    /// One registration. Its own thread changes it, under the lock of [Appliers].
    private final class Feed {
        private final String name;
        private final MetadataApplier applier;
        private final ApplierCursor cursor;
        private final Source source;
        private final CallbackLoop loop;
        private volatile String failure = "";
        private boolean wasStalled;

        Feed(String kind, MetadataApplier applier, ApplierCursor cursor, Source source) {
            name = "the %s applier %s".formatted(kind, applier.getClass().getName());
            this.applier = applier;
            this.cursor = cursor;
            this.source = source;
            loop = new CallbackLoop(NodeBoundary.of(zero), name);
        }

        void run() throws InterruptedException {
            try {
                while (isOpen(this)) {
                    if (Thread.interrupted()) {
                        throw new InterruptedException("its thread was interrupted");
                    }
                    long seen = index();
                    Delivery next = source.after(cursor.position());
                    if (next != null) {
                        loop.call(() -> deliver(next));
                    } else if (cursor.position() > seen) {
                        requireCommitted();
                    } else {
                        awaitBeyond(seen);
                    }
                }
            } catch (Throwable thrown) {
                if (isOpen(this)) {
                    failure =
                            "%s failed after entry %d and gets no more entries until it is registered again: %s"
                                    .formatted(
                                            name,
                                            cursor.position(),
                                            RedactableText.mark(UserCode.describe(thrown)));
                    LOG.error("Applier stopped: {}", failure);
                    switch (thrown) {
                        case RuntimeException unchecked -> throw unchecked;
                        case Error error -> throw error;
                        default -> throw new IllegalStateException(failure, thrown);
                    }
                }
                throw thrown;
            }
        }

        /// The position of a catalog applier stays behind entries that are not DDL.
        boolean hasApplied(long index) {
            return cursor.position() >= index || source.isEmptyBetween(cursor.position(), index);
        }

        private void deliver(Delivery next) {
            if (cursor.position() > 0 && next instanceof Delivery.State(var state)) {
                LOG.info(
                        "Entries {} to {} of group 0 are not kept; {} gets the state instead",
                        cursor.position() + 1,
                        state.index(),
                        name);
            }
            synchronized (Appliers.this) {
                cursor.offered(nanos.getAsLong());
            }
            long reached;
            try {
                reached = next.to(applier);
            } catch (InstallUnsupported unsupported) {
                if (cursor.position() > 0 || !(next instanceof Delivery.State(var state))) {
                    throw unsupported;
                }
                Delivery first = firstEntries();
                if (first != null) {
                    deliver(first);
                    return;
                }
                if (state.view().catalogEntriesApplied() > 0) {
                    throw unsupported;
                }
                LOG.warn(
                        "Applier begins after entry {}: {} does not implement install, and earlier"
                                + " entries are not kept; they had no DDL",
                        state.index(),
                        name);
                reached = state.index();
            }
            synchronized (Appliers.this) {
                Appliers.this.notifyAll();
                if (cursor.returned(next, reached)) {
                    return;
                }
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }

        /// The applier is ahead of this node, which is normal while the node replays its log.
        private void requireCommitted() {
            if (!zero.confirmOwnReplica(CONFIRM)) {
                LockSupport.parkNanos(PAUSE.toNanos());
            } else if (cursor.position() > view().index()) {
                throw new IllegalStateException(
                        ("its position is beyond the last entry of group 0, %d: it comes from"
                             + " another cluster, or from before a restore or recovery. Register it"
                             + " at 0")
                                .formatted(index()));
            }
        }

        String trouble() {
            if (!failure.isEmpty()) {
                return failure;
            }
            boolean isStalled = cursor.isStalled(nanos.getAsLong());
            String trouble =
                    isStalled
                            ? "%s has stalled after entry %d: apply blocks, or does not return the index that it has reached"
                                    .formatted(name, cursor.position())
                            : "";
            if (isStalled && !wasStalled) {
                LOG.warn("Applier stalled: {}", trouble);
            } else if (wasStalled && !isStalled) {
                LOG.info("Applier resumed: {} is at entry {}", name, cursor.position());
            }
            wasStalled = isStalled;
            return trouble;
        }
    }
}
