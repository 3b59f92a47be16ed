package dev.quorate.metadata;

import dev.quorate.types.NodeId;

/// A node's time-limited right to plan against one version of a descriptor.
///
/// @param incarnation the node's incarnation that holds the lease; after a restart it is void
/// @param expiresAtMicros log time at which the lease expires
public record DescriptorLease(
        DescriptorId descriptor,
        long version,
        NodeId node,
        long incarnation,
        long expiresAtMicros) {
    /// Longest lease, in microseconds of log time: an hour.
    public static final long LEASE_MICROS_MAX = 3_600_000_000L;

    public DescriptorLease {
        GroupInfo.requireNotNegative("version", version);
        GroupInfo.requireNotNegative("incarnation", incarnation);
        GroupInfo.requireNotNegative("expiry", expiresAtMicros);
    }

    /// Whether the lease is valid at that log time.
    public boolean isLive(long stampMicros) {
        return stampMicros < expiresAtMicros;
    }
}
