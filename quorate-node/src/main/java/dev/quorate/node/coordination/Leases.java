package dev.quorate.node.coordination;

import dev.quorate.metadata.DescriptorChange.DrainEnd;
import dev.quorate.metadata.DescriptorChange.DrainStart;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorLease;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeBoot;
import dev.quorate.node.RejectedException;
import dev.quorate.node.identity.GroupZero;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Leases on versions of objects in the application's catalog, for changing a schema while it is in
/// use: each query holds a lease on the version that it was planned with, and a change that old
/// queries could not bear waits until no lease on old versions is left.
///
/// ```java
/// try (Lease lease = node.leases().hold(orders, table.version())) {
///     run(query);
/// }
/// ```
///
/// Methods block; they throw a [RejectedException] or an [UnknownException] if group 0 refuses or
/// does not answer. Thread-safe.
public final class Leases implements AutoCloseable {
    /// How long a lease of a lost node keeps a drain waiting.
    static final Duration LASTS = Duration.ofSeconds(30);

    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration DRAIN = Duration.ofMinutes(50);

    private final MetadataClient metadata;
    private final Map<DescriptorId, HeldDescriptor> held = new HashMap<>();
    private @Nullable Thread updating;
    private boolean closed;

    /// Used by [dev.quorate.node.Quorate].
    public Leases(GroupZero zero, NodeBoot self) {
        metadata = new MetadataClient(zero, self);
    }

    /// Takes a lease on a version. It is renewed until it is closed, and ends when the node is lost
    /// or restarted. The first lease on a descriptor asks group 0; further ones cost almost
    /// nothing.
    ///
    /// @throws RejectedException if the version is being drained, or this node uses a later one:
    ///   read the catalog again and take the present version
    public Lease hold(DescriptorId descriptor, long version) {
        Lease lease = null;
        while (lease == null) {
            lease = own(descriptor).hold(version);
        }
        return lease;
    }

    private synchronized HeldDescriptor own(DescriptorId descriptor) {
        if (updating == null && !closed) {
            updating = Thread.ofVirtual().name("quorate-leases").start(this::keepUpdating);
        }
        return held.computeIfAbsent(descriptor, id -> new HeldDescriptor(metadata, id, LASTS));
    }

    /// Waits until no node has a lease on a version or an earlier one. From the beginning of the
    /// call on, no new ones are granted, for 50 minutes or until [#allow].
    ///
    /// @return false if the limit has passed; leases are granted again then
    public boolean drain(DescriptorId descriptor, long upToVersion, Duration limit)
            throws InterruptedException {
        try {
            return drainUntil(descriptor, upToVersion, System.nanoTime() + limit.toNanos());
        } catch (InterruptedException abandoned) {
            metadata.tryCommit(new DrainEnd(descriptor));
            throw abandoned;
        }
    }

    private boolean drainUntil(DescriptorId descriptor, long upToVersion, long untilNanos)
            throws InterruptedException {
        while (true) {
            // each entry also advances log time, by which leases of lost nodes expire
            long _ =
                    metadata.commit(
                            new DrainStart(
                                    descriptor,
                                    upToVersion,
                                    metadata.nowMicros() + DRAIN.toNanos() / 1_000));
            long periodNanos = System.nanoTime() + PERIOD.toNanos();
            if (metadata.await(
                    view -> isDrained(view, descriptor, upToVersion),
                    Math.min(untilNanos, periodNanos))) {
                return true;
            }
            if (System.nanoTime() - untilNanos >= 0) {
                allow(descriptor);
                return false;
            }
        }
    }

    private static boolean isDrained(MetadataView view, DescriptorId descriptor, long upTo) {
        return view.descriptors().isDrained(descriptor, upTo, view.stampMicros());
    }

    /// Allows leases on all versions again.
    public void allow(DescriptorId descriptor) {
        long _ = metadata.commit(new DrainEnd(descriptor));
    }

    /// The leases of all nodes, as far as this node has seen; may include expired ones.
    public List<DescriptorLease> all() {
        return metadata.view().descriptors().leases();
    }

    private void keepUpdating() {
        try {
            MetadataView seen = metadata.view();
            while (!Thread.currentThread().isInterrupted()) {
                for (HeldDescriptor own : heldNow()) {
                    if (!own.update()) {
                        forget(own);
                    }
                }
                MetadataView last = seen;
                boolean _ =
                        metadata.await(
                                view -> !view.descriptors().equals(last.descriptors()),
                                System.nanoTime() + PERIOD.toNanos());
                seen = metadata.view();
            }
        } catch (InterruptedException _) {
            // closed
        }
    }

    private synchronized List<HeldDescriptor> heldNow() {
        return List.copyOf(held.values());
    }

    private synchronized void forget(HeldDescriptor own) {
        held.remove(own.descriptor(), own);
    }

    /// Stops renewing leases. Called when the node stops; its next start ends them.
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            if (updating != null) {
                updating.interrupt();
            }
        }
    }
}
