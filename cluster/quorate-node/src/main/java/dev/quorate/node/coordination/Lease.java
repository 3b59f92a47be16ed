package dev.quorate.node.coordination;

import dev.quorate.internal.node.coordination.CallHandle;
import dev.quorate.internal.node.coordination.LeasedWrites;
import dev.quorate.metadata.DescriptorId;
import java.util.concurrent.CompletableFuture;

/// The right to use one version of a descriptor until it is closed, or lost. While a node has it,
/// the version counts as in use ([Leases#drain]).
public final class Lease implements AutoCloseable {
    private final CallHandle held;
    private final DescriptorId descriptor;
    private final long version;
    private final LeasedWrites writes;

    Lease(CallHandle held, DescriptorId descriptor, long version) {
        this.held = held;
        this.descriptor = descriptor;
        this.version = version;
        writes = new LeasedWrites(held::leaseNanos, held::release);
    }

    /// What the lease is for.
    public DescriptorId descriptor() {
        return descriptor;
    }

    /// The version.
    public long version() {
        return version;
    }

    /// Whether the version may certainly be used now. Once false, it stays false.
    public boolean isValid() {
        return !writes.isClosed() && held.isHeld();
    }

    /// Completes when someone waits for this version to be out of use: the lease is not renewed any
    /// more, so finish soon.
    public CompletableFuture<Void> draining() {
        return held.draining.future();
    }

    /// Completes when the lease has ended: the version must not be used any more.
    public CompletableFuture<Void> lost() {
        return held.lost.future();
    }

    /// Used by [dev.quorate.node.Session#under].
    public LeasedWrites writes() {
        return writes;
    }

    /// Gives the lease back. If a write under it is undecided, that happens later, when the write
    /// has ended or expired.
    @Override
    public void close() {
        writes.close();
    }
}
