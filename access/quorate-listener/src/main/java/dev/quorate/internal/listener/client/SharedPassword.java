package dev.quorate.internal.listener.client;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.ObserverRights;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Quorate;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes the hash of a node's `redis.password-file` in group 0, where nodes without that
/// setting find it. Otherwise one forgotten setting would open the whole cluster. [Credentials]
/// decides what is written. The file of an observer applies only to that node. Thread-safe.
public final class SharedPassword {
    private static final Logger LOG = LoggerFactory.getLogger(SharedPassword.class);
    private static final Duration REQUEST = Duration.ofSeconds(3);
    private static final long RETRY_NANOS = 200_000_000;

    private final NodeId self;
    private final String hash;
    private final ReplicatedGroup zero;
    private final Supplier<MetadataView> views;
    private final Scheduler scheduler;

    /// Calls of [#update] that no run has covered yet.
    private final AtomicInteger updates = new AtomicInteger();

    /// An index at which group 0 had this node's file; -1 before that.
    private volatile long publishedIndex = -1;

    private volatile boolean isStopped;

    /// @param password empty for none
    /// @param zero group 0
    public SharedPassword(
            ServedCluster node,
            ReplicatedGroup zero,
            Supplier<MetadataView> views,
            Bytes password) {
        this.zero = zero;
        this.views = views;
        self = node.view().self();
        scheduler = node.scheduler();
        hash = password.isEmpty() ? "" : Credentials.hashOf(password);
    }

    /// Compares a node's password with the published one, in words that reveal neither; empty if
    /// one is missing, or the published one is not in force.
    public static Optional<String> standingOf(Bytes password, SharedSettings settings) {
        Credentials credentials = new Credentials(settings.all().now());
        if (password.isEmpty() || credentials.standing() != Credentials.Standing.IN_FORCE) {
            return Optional.empty();
        }
        boolean isSame = credentials.publishedHash().equals(Credentials.hashOf(password));
        return Optional.of(isSame ? "the one read last" : "another");
    }

    /// Keeps the published password current in the background, until the node ends.
    public void follow(Quorate node) {
        var _ = node.ended().whenComplete((_, _) -> isStopped = true);
        var _ = node.settings().listen(ClusterSettings.REDIS_PASSWORD, (_, _) -> update());
        update();
    }

    /// Whether this node has applied the publication of its file.
    public boolean isPublished() {
        long index = publishedIndex;
        return index >= 0 && views.get().index() >= index;
    }

    /// Publishes in the background, unless that is done. Called at the start, and after each change
    /// of the published value.
    public void update() {
        if (updates.getAndIncrement() == 0) {
            scheduler.spawn(this::run);
        }
    }

    private void run() {
        int covered;
        do {
            covered = updates.get();
            while (!isStopped && !publish()) {
                scheduler.sleep(RETRY_NANOS);
            }
        } while (!updates.compareAndSet(covered, 0));
    }

    /// @return false if it must be repeated
    private boolean publish() {
        if ((publishedIndex >= 0 || hash.isEmpty()) && entry() == null) {
            return true;
        }
        if (ClosedState.withData(views.get()) != null) {
            return false; // the file applies on this node meanwhile
        }
        // a view that is still being replayed would bring old rules back
        Outcome read =
                scheduler.join(zero.ask(Bytes.EMPTY, ReadLevel.LINEARIZABLE, REQUEST, Reach.HERE));
        if (!(read instanceof Outcome.Applied current)
                || views.get().index() < current.at().index()) {
            return false;
        }
        if (ObserverRights.isObserver(views.get(), self)) {
            return true;
        }
        MetadataEntry entry = entry();
        Outcome outcome =
                entry == null
                        ? read
                        : scheduler.join(
                                zero.submit(MetadataCodec.encode(entry), REQUEST, Reach.FORWARD));
        if (!(outcome instanceof Outcome.Applied applied)) {
            LOG.debug("Password of the default user not published yet: {}", outcome);
            return false;
        }
        if (publishedIndex < 0) {
            publishedIndex = applied.at().index();
        }
        return true;
    }

    private @Nullable MetadataEntry entry() {
        return Credentials.publication(views.get(), self, hash, /* isStart= */ publishedIndex < 0);
    }
}
