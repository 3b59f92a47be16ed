package dev.quorate.metadata;

import dev.quorate.types.NodeId;
import java.util.List;

/// A change of the leases on versions of a descriptor. It is decided when it is applied, not when
/// it is proposed: a lease that was requested before a drain but is applied after its start is
/// refused.
public sealed interface DescriptorChange extends MetadataEntry {
    /// Grants or extends a lease.
    record LeaseGrant(DescriptorLease lease, UnknownFields unknown) implements DescriptorChange {
        /// Creates an entry without unknown fields.
        public LeaseGrant(DescriptorLease lease) {
            this(lease, UnknownFields.NONE);
        }
    }

    /// Releases leases.
    ///
    /// @param incarnation the incarnation that releases them; leases of a later one are kept
    record LeaseRelease(
            NodeId node, long incarnation, List<DescriptorId> descriptors, UnknownFields unknown)
            implements DescriptorChange {
        public LeaseRelease {
            GroupInfo.requireNotNegative("incarnation", incarnation);
            descriptors = List.copyOf(descriptors);
        }

        /// Creates an entry without unknown fields.
        public LeaseRelease(NodeId node, long incarnation, List<DescriptorId> descriptors) {
            this(node, incarnation, descriptors, UnknownFields.NONE);
        }
    }

    /// Stops granting leases on these versions. Existing ones expire.
    ///
    /// @param upToVersion the newest version that is drained
    /// @param expiresAtMicros log time at which the drain ends by itself, in case its owner is gone
    record DrainStart(
            DescriptorId descriptor, long upToVersion, long expiresAtMicros, UnknownFields unknown)
            implements DescriptorChange {
        public DrainStart {
            GroupInfo.requireNotNegative("version", upToVersion);
            GroupInfo.requireNotNegative("expiry", expiresAtMicros);
        }

        /// Creates an entry without unknown fields.
        public DrainStart(DescriptorId descriptor, long upToVersion, long expiresAtMicros) {
            this(descriptor, upToVersion, expiresAtMicros, UnknownFields.NONE);
        }
    }

    /// Allows leases again.
    record DrainEnd(DescriptorId descriptor, UnknownFields unknown) implements DescriptorChange {
        /// Creates an entry without unknown fields.
        public DrainEnd(DescriptorId descriptor) {
            this(descriptor, UnknownFields.NONE);
        }
    }

    /// Begins or renews one client's attempt to drain. It refuses leases like a drain, but ends
    /// independently of the descriptor's drain and of other attempts.
    ///
    /// @param attempt chosen at random by the client
    record DrainAttempt(DescriptorTable.Drain drain, long attempt, UnknownFields unknown)
            implements DescriptorChange {
        /// Creates an entry without unknown fields.
        public DrainAttempt(DescriptorTable.Drain drain, long attempt) {
            this(drain, attempt, UnknownFields.NONE);
        }
    }

    /// Ends a [DrainAttempt].
    record DrainWithdrawal(DescriptorId descriptor, long attempt, UnknownFields unknown)
            implements DescriptorChange {
        /// Creates an entry without unknown fields.
        public DrainWithdrawal(DescriptorId descriptor, long attempt) {
            this(descriptor, attempt, UnknownFields.NONE);
        }
    }
}
