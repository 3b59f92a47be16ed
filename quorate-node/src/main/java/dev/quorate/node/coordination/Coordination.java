package dev.quorate.node.coordination;

import dev.quorate.metadata.Leftovers;
import dev.quorate.metadata.NodeBoot;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.node.identity.GroupZero;
import dev.quorate.types.Bytes;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Locks, leader elections, barriers and a register of running services for the nodes of a cluster.
///
/// What a node holds is released when it is closed, when the node stops or restarts, and 15 seconds
/// after the node was lost. Methods block, and are meant for virtual threads; they throw a
/// [RejectedException] or an [UnknownException] if group 0 refuses or does not answer. Thread-safe.
///
/// ```java
/// try (ClusterLock lock = node.coordination().lock("nightly report")) {
///     storage.write(report, lock.token());
/// }
/// ```
public final class Coordination implements AutoCloseable {
    static final String LOCK = "lock";
    static final String ELECTION = "election";
    static final String BARRIER = Leftovers.BARRIER;
    static final String SERVICE = "service";

    private static final Comparator<RegistryValue> BY_CREATION =
            Comparator.comparingLong(RegistryValue::createdIndex);

    private final MetadataClient metadata;
    private final OwnSession session;
    private final Observed.Changes changes;
    private final SecureRandom random = new SecureRandom();

    /// Used by [dev.quorate.node.Quorate].
    ///
    /// @param self this start of this node
    public Coordination(GroupZero zero, NodeBoot self, Observed.Changes changes) {
        metadata = new MetadataClient(zero, self);
        session = new OwnSession(metadata);
        this.changes = changes;
    }

    /// Waits for a lock, however long that takes. Waiting clients get it in the order of their
    /// requests. Any number of threads of a node may wait; the lock is not reentrant.
    ///
    /// @throws InterruptedException if the thread was interrupted while it waited
    public ClusterLock lock(String name) throws InterruptedException {
        while (true) {
            // a wait that fails because the session has ended begins again
            Optional<ClusterLock> lock = tryLock(name, Duration.ofHours(1));
            if (lock.isPresent()) {
                return lock.get();
            }
        }
    }

    /// Waits for a lock for a limited time.
    ///
    /// @return the lock; empty if another client held it all the time
    public Optional<ClusterLock> tryLock(String name, Duration limit) throws InterruptedException {
        long untilNanos = System.nanoTime() + limit.toNanos();
        OwnedValue place = session.own(member(LOCK, name), Bytes.EMPTY);
        boolean isHeld = false;
        try {
            isHeld = awaitFirst(place, untilNanos);
            return isHeld ? Optional.of(new ClusterLock(name, place)) : Optional.empty();
        } finally {
            if (!isHeld) {
                place.close();
            }
        }
    }

    private boolean awaitFirst(OwnedValue place, long untilNanos) throws InterruptedException {
        boolean decided = metadata.await(_ -> place.lost().isDone() || isFirst(place), untilNanos);
        return decided && place.isOwned() && isFirst(place);
    }

    /// Whether no older value of the same name exists. Once true, it stays true until the value is
    /// removed.
    boolean isFirst(OwnedValue place) {
        return first(place.key().kind(), place.key().name())
                .filter(first -> first.key().equals(place.key()))
                .isPresent();
    }

    private Optional<RegistryValue> first(String kind, String name) {
        return metadata.view().registry().valuesOf(kind, name).stream().min(BY_CREATION);
    }

    /// Stands for election. One candidate leads at a time; when it resigns or is lost, the next one
    /// in the order of their calls follows.
    ///
    /// @param value for those who look for the leader, such as its address
    public Candidate campaign(String election, String value) {
        return new Candidate(this, session.own(member(ELECTION, election), Bytes.utf8(value)));
    }

    /// The leader of an election, as far as this node has seen.
    public Observed<Optional<Leader>> leader(String election) {
        return new Observed<>(() -> first(ELECTION, election).map(Leader::of), changes);
    }

    boolean awaitElected(OwnedValue place, Duration limit) throws InterruptedException {
        return awaitFirst(place, System.nanoTime() + limit.toNanos());
    }

    /// Waits until `parties` clients, on any nodes, have called this method with the same name.
    /// Afterwards the barrier can be used again.
    ///
    /// @return false if the limit has passed; this client does not count any more then
    public boolean awaitBarrier(String name, int parties, Duration limit)
            throws InterruptedException {
        long untilNanos = System.nanoTime() + limit.toNanos();
        try (OwnedValue place = session.own(member(BARRIER, name), Bytes.EMPTY)) {
            return new Barrier(metadata, place.key(), parties).await(place, untilNanos);
        }
    }

    /// Announces a running instance of a service, until the result is closed.
    ///
    /// @param instance where to find it, such as its address; several nodes may announce equal ones
    public Announcement announce(String service, String instance) {
        return new Announcement(session.own(member(SERVICE, service), Bytes.utf8(instance)));
    }

    /// The announced instances of a service, the oldest first.
    public Observed<List<ServiceInstance>> instances(String service) {
        return new Observed<>(
                () ->
                        metadata.view().registry().valuesOf(SERVICE, service).stream()
                                .sorted(BY_CREATION)
                                .map(ServiceInstance::of)
                                .toList(),
                changes);
    }

    /// A new key for this client.
    private RegistryKey member(String kind, String name) {
        String unique = HexFormat.of().toHexDigits(random.nextLong());
        return new RegistryKey(kind, name, metadata.self().node() + "-" + unique);
    }

    /// Releases everything that this node holds. Called when the node stops.
    @Override
    public void close() {
        session.close();
    }
}
