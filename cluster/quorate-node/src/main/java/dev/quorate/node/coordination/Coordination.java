package dev.quorate.node.coordination;

import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.lock.Holders;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.node.coordination.CallHandle;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.types.Unicode;
import dev.quorate.lock.Locks;
import dev.quorate.lock.TimedLock;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Locks, leader elections, barriers and a register of running services for the nodes of a cluster.
/// Clients with sessions of their own stand in the same queues.
///
/// What a node holds is released when it is closed, when the node stops or restarts, and 15 seconds
/// after the node was lost. Methods block, and are meant for virtual threads; they throw a
/// [dev.quorate.node.RejectedException] or an [dev.quorate.node.UnknownException] if group 0
/// refuses or does not answer. Thread-safe.
///
/// ```java
/// try (ClusterLock lock = node.coordination().lock("nightly report")) {
///     storage.write(report, lock.token());
/// }
/// ```
public final class Coordination implements Locks, AutoCloseable {
    private final MetadataClient metadata;

    private final Observed.Changes changes;
    private final Holders holders;

    /// Used by [dev.quorate.node.Quorate].
    ///
    /// @param self this start of this node
    public Coordination(GroupZero zero, NodeBoot self, Observed.Changes changes) {
        this(new MetadataClient(zero, self), changes, new Holders());
    }

    private Coordination(MetadataClient metadata, Observed.Changes changes, Holders holders) {
        this.holders = holders;
        this.metadata = metadata;
        this.changes = changes;
    }

    /// The same coordination, with another limit than 25 seconds for calls that have no parameter
    /// for it.
    public Coordination within(Duration limit) {
        return new Coordination(metadata.within(limit), changes, holders);
    }

    /// Waits for a lock, however long that takes. Waiting clients get it in the order of their
    /// requests. Any number of threads of a node may wait; the lock is not reentrant. The limit of
    /// [#within] applies only to joining the queue.
    ///
    /// @throws InterruptedException if the thread was interrupted while it waited
    @Override
    public ClusterLock lock(String name) throws InterruptedException {
        return acquire(name, metadata.limit(), ChronoUnit.FOREVER.getDuration()).orElseThrow();
    }

    /// Waits for a lock for a limited time.
    ///
    /// @param limit may be zero: group 0 has at least two seconds to reply
    /// @return the lock; empty if another client held it all the time
    @Override
    public Optional<ClusterLock> tryLock(String name, Duration limit) throws InterruptedException {
        return acquire(name, limit, limit);
    }

    private Optional<ClusterLock> acquire(String name, Duration replyLimit, Duration limit)
            throws InterruptedException {
        CallHandle place = metadata.begin(new CoordinationCall.Lock(name, replyLimit), limit);
        return place.succeeds()
                ? Optional.of(new ClusterLock(HeldClaim.of(place, holders, "lock " + name)))
                : Optional.empty();
    }

    /// Takes a lock for a fixed time of up to 366 days, without waiting. It outlasts this node.
    /// Timed locks have their own names.
    ///
    /// @return empty if it is held
    @Override
    public Optional<TimedLock> tryLockFor(String name, Duration time) {
        return NodeTimedLock.take(metadata, name, time);
    }

    @Override
    public boolean isOpen() {
        return !holders.isStopping() && metadata.isOpen(CoordinationCall.Scope.SESSION);
    }

    private Stream<QueuedClaim> queue(String kind, String name) {
        return QueuedClaim.queue(metadata.view().registry(), kind, name).stream();
    }

    /// Stands for election. One candidate leads at a time; when it resigns or is lost, the next one
    /// in the order of their calls follows.
    ///
    /// @param value for those who look for the leader, such as its address
    @Override
    public Candidate campaign(String election, String value) {
        return new Candidate(
                HeldClaim.of(
                        enlist(QueuedClaim.ELECTION, election, value),
                        holders,
                        "election " + election));
    }

    /// The leader of an election, as far as this node has seen.
    public Observed<Optional<Leader>> leader(String election) {
        return new Observed<>(
                () -> queue(QueuedClaim.ELECTION, election).findFirst().map(Leader::of), changes);
    }

    /// Waits until `parties` clients, on any nodes, have called this method with the same name.
    /// Afterwards the barrier can be used again.
    ///
    /// @param limit leaving the barrier may take two seconds more
    /// @return false if the limit has passed; this client does not count any more then
    public boolean awaitBarrier(String name, int parties, Duration limit)
            throws InterruptedException {
        return metadata.begin(new CoordinationCall.AwaitBarrier(name, parties), limit).succeeds();
    }

    /// Announces a running instance of a service, until the result is closed.
    ///
    /// @param instance where to find it, such as its address; several nodes may announce equal ones
    public Announcement announce(String service, String instance) {
        return new Announcement(enlist(QueuedClaim.SERVICE, service, instance));
    }

    /// The announced instances of a service, the oldest first.
    public Observed<List<ServiceInstance>> instances(String service) {
        return new Observed<>(
                () -> queue(QueuedClaim.SERVICE, service).map(ServiceInstance::of).toList(),
                changes);
    }

    private CallHandle enlist(String kind, String name, String content) {
        return metadata.call(
                new CoordinationCall.Enlist(
                        kind, name, Bytes.utf8(Unicode.require(content, "the value"))));
    }

    /// Reports this node's locks and candidacies as lost, and waits up to 10 seconds until other
    /// threads have closed them. Then it releases everything, and ends waiting calls; if a holder
    /// has not stopped, all of that expires instead. Called when the node stops.
    @Override
    public void close() {
        if (holders.stop(Holders.GRACE)) {
            metadata.close(CoordinationCall.Scope.SESSION);
        }
    }
}
