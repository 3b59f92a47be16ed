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
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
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

    /// Those for which writes wait (rule H3); they stay here after a failure.
    private final List<Feed> required = new ArrayList<>();

    private LongConsumer passed = _ -> {};
    private long passedIndex;

    /// The entries that an applier is registered for.
    public enum Source {
        METADATA,
        CATALOG
    }

    /// An applier, with the index of the last entry that it has applied.
    public record Registration(Source source, MetadataApplier applier, long after) {}

    /// @param nanos the monotonic clock
    public Appliers(GroupZero zero, LongSupplier nanos) {
        this.zero = zero;
        this.nanos = nanos;
    }

    /// Takes what the node has applied; does not block.
    public synchronized void advance(NodeEffect.MetadataApplied applied) {
        backlog.advance(applied.entries(), applied.state());
        progressed();
    }

    private synchronized void progressed() {
        notifyAll();
        long index = required.stream().mapToLong(Feed::reached).min().orElse(0);
        if (index > passedIndex) {
            passedIndex = index;
            passed.accept(index);
        }
    }

    /// Why an applier of [#startRequired] has failed; empty if none has.
    public synchronized String requiredFailure() {
        return required.stream()
                .map(feed -> feed.failure)
                .filter(one -> !one.isEmpty())
                .findFirst()
                .orElse("");
    }

    /// Waits until the appliers of [#startRequired] have reached the present, one of them has
    /// failed, or some time has passed.
    ///
    /// @return see [#requiredFailure]
    public synchronized String awaitRequired(Duration limit) throws InterruptedException {
        long index = index();
        long untilNanos = System.nanoTime() + limit.toNanos();
        while (requiredFailure().isEmpty()
                && !required.stream().allMatch(feed -> feed.hasApplied(index))
                && untilNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, PAUSE.toNanos());
        }
        return requiredFailure();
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

    private synchronized @Nullable Delivery after(Source source, long position) {
        return switch (source) {
            case METADATA -> backlog.after(position);
            case CATALOG -> CatalogFeed.after(position, zero.view());
        };
    }

    private synchronized @Nullable Delivery entriesAfter(long position) {
        return backlog.entriesAfter(position);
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

    /// Feeds an applier. It takes the place of its registration that has failed.
    public synchronized Subscription start(Registration registration) {
        Feed feed = new Feed(registration);
        Predicate<Feed> isReplaced =
                old -> old.applier.equals(feed.applier) && !old.failure.isEmpty();
        feeds.removeIf(isReplaced);
        required.replaceAll(old -> isReplaced.test(old) ? feed : old);
        return start(feed);
    }

    /// Feeds the appliers for which writes wait. Called once.
    ///
    /// @param passedAll receives each index of group 0 that all have passed; must not block
    public synchronized void startRequired(List<Registration> all, LongConsumer passedAll) {
        passed = passedAll;
        all.forEach(one -> required.add(new Feed(one)));
        for (Feed feed : required) {
            var _ = start(feed);
        }
        progressed();
    }

    private Subscription start(Feed feed) {
        Subscription subscription =
                Subscription.start("quorate-" + feed.kind(), feed.loop, feed::run);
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

        Feed(Registration registration) {
            applier = registration.applier();
            cursor = new ApplierCursor(registration.after());
            source = registration.source();
            name = "the %s applier %s".formatted(kind(), CatalogFeed.classOf(applier).getName());
            loop = new CallbackLoop(NodeBoundary.of(zero), name);
        }

        String kind() {
            return source.name().toLowerCase(Locale.ROOT);
        }

        void run() throws InterruptedException {
            try {
                while (isOpen(this)) {
                    if (Thread.interrupted()) {
                        throw new InterruptedException("its thread was interrupted");
                    }
                    long seen = index();
                    Delivery next = after(source, cursor.position());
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
        long reached() {
            return switch (source) {
                case METADATA -> cursor.position();
                case CATALOG -> CatalogFeed.reached(cursor.position(), view());
            };
        }

        boolean hasApplied(long index) {
            return reached() >= index;
        }

        private void deliver(Delivery next) {
            if (cursor.position() > 0 && next instanceof Delivery.State(var state)) {
                LOG.info(
                        "Entries {} to {} of group 0 are not kept, or restore the catalog; {} gets"
                                + " the state instead",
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
                if (!(next instanceof Delivery.State(var state))) {
                    throw unsupported;
                }
                Delivery kept = entriesAfter(cursor.position());
                if (kept != null) {
                    deliver(kept);
                    return;
                }
                if (cursor.position() > 0 || state.view().catalogEntriesApplied() > 0) {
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
                boolean hasAdvanced = cursor.returned(next, reached);
                progressed();
                if (hasAdvanced) {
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
