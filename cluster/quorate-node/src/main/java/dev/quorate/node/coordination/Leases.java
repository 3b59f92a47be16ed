package dev.quorate.node.coordination;

import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.DescriptorChange.DrainEnd;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorLease;
import dev.quorate.node.RejectedException;
import java.time.Duration;
import java.util.List;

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
/// Methods block; they throw a [RejectedException] or an [dev.quorate.node.UnknownException] if
/// group 0 refuses or does not answer. Thread-safe.
public final class Leases implements AutoCloseable {
    private final MetadataClient metadata;

    /// Used by [dev.quorate.node.Quorate].
    public Leases(GroupZero zero, NodeBoot self) {
        this(new MetadataClient(zero, self));
    }

    private Leases(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /// The same leases, with another limit than 25 seconds for calls that have no parameter for it.
    public Leases within(Duration limit) {
        return new Leases(metadata.within(limit));
    }

    /// Takes a lease on a version. It is renewed until it is closed, and ends when the node is lost
    /// or restarted. The first lease on a descriptor asks group 0; further ones cost almost
    /// nothing.
    ///
    /// @throws RejectedException if the version is being drained, or this node uses a later one:
    ///   read the catalog again and take the present version
    public Lease hold(DescriptorId descriptor, long version) {
        return new Lease(
                metadata.call(new CoordinationCall.Hold(descriptor, version)), descriptor, version);
    }

    /// Waits until no node has a valid lease on a version or an earlier one. No new ones are
    /// granted during the call, nor after its success for 50 minutes or until [#allow]. A drain
    /// that fails or is interrupted leaves other drains in force.
    ///
    /// @param limit withdrawing the drain may take two seconds more
    /// @return false if the limit has passed; leases are granted again then
    public boolean drain(DescriptorId descriptor, long upToVersion, Duration limit)
            throws InterruptedException {
        return metadata.begin(new CoordinationCall.Drain(descriptor, upToVersion), limit)
                .succeeds();
    }

    /// Allows leases again on all versions that were drained.
    public void allow(DescriptorId descriptor) {
        long _ = metadata.commit(new DrainEnd(descriptor));
    }

    /// The leases of all nodes, as far as this node has seen; may include expired ones.
    public List<DescriptorLease> all() {
        return metadata.view().descriptors().leases();
    }

    /// Ends this node's leases and running drains, and refuses new ones. Called when the node
    /// stops.
    @Override
    public void close() {
        metadata.close(CoordinationCall.Scope.LEASES);
    }
}
