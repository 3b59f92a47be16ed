package dev.quorate.metadata;

import dev.quorate.internal.metadata.SortedTable;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The leases on descriptor versions, and the versions that are being drained. Immutable.
public final class DescriptorTable {
    /// No leases and no drains.
    public static final DescriptorTable EMPTY = new DescriptorTable(List.of(), List.of());

    /// Maximum number of leases.
    public static final int LEASES_MAX = 65_536;

    /// Maximum number of attempts to drain; before cluster version 5, also of drains.
    public static final int DRAINS_MAX = 4096;

    private static final NodeId FIRST_NODE = new NodeId(1);

    private final SortedTable<Key, DescriptorLease> leases;
    private final SortedTable<DescriptorId, Drain> drains;
    private final SortedTable<AttemptKey, Attempt> attempts;

    /// A drain that still waits for leases ([DescriptorChange.DrainAttempt]).
    public record Attempt(Drain drain, long id) {}

    private record AttemptKey(DescriptorId descriptor, long id) implements Comparable<AttemptKey> {
        @Override
        public int compareTo(AttemptKey other) {
            int order = descriptor.compareTo(other.descriptor);
            return order == 0 ? Long.compare(id, other.id) : order;
        }
    }

    /// Identifies a lease: a node has at most one on a descriptor.
    private record Key(DescriptorId descriptor, NodeId node) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::descriptor).thenComparing(Key::node);

        static Key of(DescriptorLease lease) {
            return new Key(lease.descriptor(), lease.node());
        }

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /// The versions of a descriptor on which no lease is granted.
    public record Drain(DescriptorId descriptor, long upToVersion, long expiresAtMicros) {
        public Drain {
            GroupInfo.requireNotNegative("version", upToVersion);
            GroupInfo.requireNotNegative("expiry", expiresAtMicros);
        }

        /// Whether the drain is in force at that log time.
        public boolean isLive(long stampMicros) {
            return stampMicros < expiresAtMicros;
        }
    }

    private DescriptorTable(
            SortedTable<Key, DescriptorLease> leases,
            SortedTable<DescriptorId, Drain> drains,
            SortedTable<AttemptKey, Attempt> attempts) {
        this.attempts = attempts;
        this.leases = leases;
        this.drains = drains;
    }

    /// Creates a table.
    ///
    /// @param leases ascending by descriptor and node, at most one for each pair
    /// @param drains ascending by descriptor, at most one for each
    public DescriptorTable(List<DescriptorLease> leases, List<Drain> drains) {
        if (leases.size() > LEASES_MAX || drains.size() > drainsMax(ClusterVersion.LATEST)) {
            throw new IllegalArgumentException("too many leases or drains");
        }
        SortedTable<Key, DescriptorLease> byKey = SortedTable.empty();
        for (int i = 0; i < leases.size(); i++) {
            Key key = Key.of(leases.get(i));
            if (i > 0 && Key.of(leases.get(i - 1)).compareTo(key) >= 0) {
                throw new IllegalArgumentException("leases must ascend");
            }
            byKey = byKey.with(key, leases.get(i));
        }
        SortedTable<DescriptorId, Drain> byDescriptor = SortedTable.empty();
        for (int i = 0; i < drains.size(); i++) {
            DescriptorId descriptor = drains.get(i).descriptor();
            if (i > 0 && drains.get(i - 1).descriptor().compareTo(descriptor) >= 0) {
                throw new IllegalArgumentException("drains must ascend");
            }
            byDescriptor = byDescriptor.with(descriptor, drains.get(i));
        }
        this.leases = byKey;
        this.drains = byDescriptor;
        this.attempts = SortedTable.empty();
    }

    /// Maximum number of drains at a cluster version.
    public static int drainsMax(int version) {
        return !PastFeature.MORE_DRAINS.isIn(version) ? DRAINS_MAX : 4 * DRAINS_MAX;
    }

    /// All leases by descriptor and node; may include expired ones.
    public List<DescriptorLease> leases() {
        return leases.values();
    }

    /// All drains by descriptor; may include expired ones.
    public List<Drain> drains() {
        return drains.values();
    }

    /// All attempts to drain, by descriptor; may include expired ones.
    public List<Attempt> attempts() {
        return attempts.values();
    }

    /// The highest version on which a drain or an attempt refuses leases at that log time; -1 for
    /// none.
    public long refusedUpTo(DescriptorId descriptor, long stampMicros) {
        Drain drain = drain(descriptor);
        long upTo = drain != null && drain.isLive(stampMicros) ? drain.upToVersion() : -1;
        for (Attempt attempt :
                attempts.valuesFrom(
                        new AttemptKey(descriptor, Long.MIN_VALUE),
                        one -> one.drain.descriptor().equals(descriptor))) {
            if (attempt.drain.isLive(stampMicros)) {
                upTo = Math.max(upTo, attempt.drain.upToVersion());
            }
        }
        return upTo;
    }

    /// Whether both tables differ at most in their leases.
    public boolean hasSameDrains(DescriptorTable other) {
        return drains.equals(other.drains) && attempts.equals(other.attempts);
    }

    public int attemptCount() {
        return attempts.size();
    }

    public int leaseCount() {
        return leases.size();
    }

    public int drainCount() {
        return drains.size();
    }

    /// The node's lease on the descriptor, valid or expired; null when there is none.
    public @Nullable DescriptorLease lease(DescriptorId descriptor, NodeId node) {
        return leases.get(new Key(descriptor, node));
    }

    /// The descriptor's drain, in force or expired; null when there is none.
    public @Nullable Drain drain(DescriptorId descriptor) {
        return drains.get(descriptor);
    }

    /// Whether no node holds a lease on these versions any more, so that the object can be altered.
    public boolean isDrained(DescriptorId descriptor, long upToVersion, long stampMicros) {
        return refusedUpTo(descriptor, stampMicros) >= upToVersion
                && leasesOf(descriptor).stream()
                        .noneMatch(lease ->
                                lease.version() <= upToVersion && lease.isLive(stampMicros));
    }

    private List<DescriptorLease> leasesOf(DescriptorId descriptor) {
        return leases.valuesFrom(
                new Key(descriptor, FIRST_NODE), lease -> lease.descriptor().equals(descriptor));
    }

    public DescriptorTable with(DescriptorLease lease) {
        return new DescriptorTable(leases.with(Key.of(lease), lease), drains, attempts);
    }

    public DescriptorTable with(Drain drain) {
        return new DescriptorTable(leases, drains.with(drain.descriptor(), drain), attempts);
    }

    public DescriptorTable without(DescriptorId descriptor, NodeId node) {
        return new DescriptorTable(leases.without(new Key(descriptor, node)), drains, attempts);
    }

    public DescriptorTable with(Attempt attempt) {
        return new DescriptorTable(
                leases,
                drains,
                attempts.with(new AttemptKey(attempt.drain.descriptor(), attempt.id), attempt));
    }

    /// A copy without one attempt, and without those that have expired.
    public DescriptorTable withoutAttempt(DescriptorId descriptor, long id, long stampMicros) {
        return new DescriptorTable(
                leases,
                drains,
                attempts.without(new AttemptKey(descriptor, id))
                        .withoutAll(attempt -> !attempt.drain.isLive(stampMicros)));
    }

    public DescriptorTable withoutDrain(DescriptorId descriptor) {
        return new DescriptorTable(leases, drains.without(descriptor), attempts);
    }

    public DescriptorTable without(Predicate<DescriptorLease> gone) {
        SortedTable<Key, DescriptorLease> next = leases.withoutAll(gone);
        return next.size() == leases.size() ? this : new DescriptorTable(next, drains, attempts);
    }

    /// A copy without expired leases and drains.
    public DescriptorTable swept(long stampMicros) {
        return new DescriptorTable(
                leases.withoutAll(lease -> !lease.isLive(stampMicros)),
                drains.withoutAll(drain -> !drain.isLive(stampMicros)),
                attempts);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof DescriptorTable that
                        && leases.equals(that.leases)
                        && drains.equals(that.drains)
                        && attempts.equals(that.attempts));
    }

    @Override
    public int hashCode() {
        return 31 * leases.hashCode() + drains.hashCode();
    }

    @Override
    public String toString() {
        return "DescriptorTable[leases=%s, drains=%s, attempts=%s]"
                .formatted(leases(), drains(), attempts());
    }
}
