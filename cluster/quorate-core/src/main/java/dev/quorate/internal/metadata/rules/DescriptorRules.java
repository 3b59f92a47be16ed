package dev.quorate.internal.metadata.rules;

import static dev.quorate.metadata.MetadataOutcome.Code.DRAINING;
import static dev.quorate.metadata.MetadataOutcome.Code.EXPIRED;
import static dev.quorate.metadata.MetadataOutcome.Code.INVALID;
import static dev.quorate.metadata.MetadataOutcome.Code.LIMIT_REACHED;
import static dev.quorate.metadata.MetadataOutcome.Code.STALE;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_NODE;

import dev.quorate.internal.metadata.MetadataQuota;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorLease;
import dev.quorate.metadata.DescriptorTable;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Rules for leases and drains of descriptors; depend only on the state and log time.
final class DescriptorRules {
    private DescriptorRules() {}

    static MetadataOutcome apply(MetadataDraft draft, DescriptorChange change) {
        return switch (change) {
            case DescriptorChange.LeaseGrant c -> grant(draft, c.lease());
            case DescriptorChange.LeaseRelease c -> release(draft, c);
            case DescriptorChange.DrainStart c -> drain(draft, c);
            case DescriptorChange.DrainAttempt c -> attempt(draft, c);
            case DescriptorChange.DrainWithdrawal c -> {
                draft.descriptors =
                        draft.descriptors.withoutAttempt(
                                c.descriptor(), c.attempt(), draft.nowMicros);
                yield MetadataDraft.APPLIED;
            }
            case DescriptorChange.DrainEnd c -> {
                draft.descriptors = draft.descriptors.withoutDrain(c.descriptor());
                yield MetadataDraft.APPLIED;
            }
        };
    }

    /// Drops the leases of a node's earlier incarnations when it restarts or leaves.
    static void fence(MetadataDraft draft, NodeId node, long incarnation) {
        draft.descriptors =
                draft.descriptors.without(
                        lease -> lease.node().equals(node) && lease.incarnation() < incarnation);
    }

    private static MetadataOutcome grant(MetadataDraft draft, DescriptorLease requested) {
        Rejected refusal = refusal(draft, requested);
        if (refusal != null) {
            return refusal;
        }
        DescriptorLease held = draft.descriptors.lease(requested.descriptor(), requested.node());
        DescriptorLease granted = requested;
        if (held != null && held.isLive(draft.nowMicros)) {
            if (requested.version() < held.version()) {
                return new Rejected(
                        STALE,
                        requested.node()
                                + " holds version "
                                + held.version()
                                + " of "
                                + requested.descriptor()
                                + " and cannot go back to "
                                + requested.version());
            }
            if (requested.version() == held.version()
                    && requested.expiresAtMicros() < held.expiresAtMicros()) {
                granted = held;
            }
        }
        if (held == null && draft.descriptors.leaseCount() >= DescriptorTable.LEASES_MAX) {
            draft.descriptors = draft.descriptors.swept(draft.nowMicros);
            if (draft.descriptors.leaseCount() >= DescriptorTable.LEASES_MAX) {
                return new Rejected(
                        LIMIT_REACHED, DescriptorTable.LEASES_MAX + " descriptors are leased");
            }
        }
        draft.descriptors = draft.descriptors.with(granted);
        return MetadataDraft.APPLIED;
    }

    private static @Nullable Rejected refusal(MetadataDraft draft, DescriptorLease requested) {
        NodeInfo holder = draft.topology.node(requested.node());
        if (holder == null || holder.state() == NodeState.DECOMMISSIONED) {
            return new Rejected(
                    UNKNOWN_NODE, requested.node() + " is not an active part of the cluster");
        }
        if (requested.incarnation() != holder.incarnation()) {
            return new Rejected(
                    STALE,
                    requested.node()
                            + " asks as incarnation "
                            + requested.incarnation()
                            + ", but its current one is "
                            + holder.incarnation());
        }
        Rejected time = timeRefusal(draft, requested.expiresAtMicros(), "a lease");
        if (time != null) {
            return time;
        }
        long drained = draft.descriptors.refusedUpTo(requested.descriptor(), draft.nowMicros);
        if (drained < requested.version()) {
            return null;
        }
        return new Rejected(
                DRAINING,
                requested.descriptor()
                        + " drains up to version "
                        + drained
                        + ": no lease on version "
                        + requested.version());
    }

    private static @Nullable Rejected timeRefusal(
            MetadataDraft draft, long expiresAtMicros, String what) {
        if (expiresAtMicros <= draft.nowMicros) {
            return new Rejected(EXPIRED, what + " that has already expired");
        }
        return expiresAtMicros - draft.nowMicros > DescriptorLease.LEASE_MICROS_MAX
                ? new Rejected(INVALID, what + " of more than an hour")
                : null;
    }

    private static MetadataOutcome release(
            MetadataDraft draft, DescriptorChange.LeaseRelease change) {
        for (DescriptorId descriptor : change.descriptors()) {
            DescriptorLease lease = draft.descriptors.lease(descriptor, change.node());
            if (lease != null && lease.incarnation() <= change.incarnation()) {
                draft.descriptors = draft.descriptors.without(descriptor, change.node());
            }
        }
        return MetadataDraft.APPLIED;
    }

    private static MetadataOutcome drain(MetadataDraft draft, DescriptorChange.DrainStart change) {
        Rejected refusal = timeRefusal(draft, change.expiresAtMicros(), "a drain");
        if (refusal != null) {
            return refusal;
        }
        DescriptorTable.Drain known = draft.descriptors.drain(change.descriptor());
        long expiresAtMicros = change.expiresAtMicros();
        if (known != null && known.isLive(draft.nowMicros)) {
            if (change.upToVersion() < known.upToVersion()) {
                return new Rejected(
                        STALE,
                        change.descriptor()
                                + " drains up to version "
                                + known.upToVersion()
                                + " already");
            }
            expiresAtMicros = Math.max(expiresAtMicros, known.expiresAtMicros());
        }
        int drainsMax = DescriptorTable.drainsMax(draft.version);
        if (known == null && draft.descriptors.drainCount() >= drainsMax) {
            draft.descriptors = draft.descriptors.swept(draft.nowMicros);
            if (draft.descriptors.drainCount() >= drainsMax) {
                return new Rejected(
                        LIMIT_REACHED,
                        drainsMax + " descriptors drain. " + MetadataQuota.DRAINS.remedy());
            }
        }
        draft.descriptors =
                draft.descriptors.with(
                        new DescriptorTable.Drain(
                                change.descriptor(), change.upToVersion(), expiresAtMicros));
        return MetadataDraft.APPLIED;
    }

    private static MetadataOutcome attempt(
            MetadataDraft draft, DescriptorChange.DrainAttempt change) {
        Rejected refusal = timeRefusal(draft, change.drain().expiresAtMicros(), "a drain");
        if (refusal != null) {
            return refusal;
        }
        DescriptorTable others =
                draft.descriptors.withoutAttempt(
                        change.drain().descriptor(), change.attempt(), draft.nowMicros);
        if (others.attemptCount() >= DescriptorTable.DRAINS_MAX) {
            return new Rejected(
                    LIMIT_REACHED, DescriptorTable.DRAINS_MAX + " drains are in progress");
        }
        draft.descriptors =
                others.with(new DescriptorTable.Attempt(change.drain(), change.attempt()));
        return MetadataDraft.APPLIED;
    }
}
