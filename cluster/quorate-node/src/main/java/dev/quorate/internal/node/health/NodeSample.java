package dev.quorate.internal.node.health;

import dev.quorate.internal.enrolment.IdentityConflicts;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.NodeId;
import java.util.List;

/// The state of a node at one instant, from which its [HealthReport] is made.
///
/// @param unreachable other nodes without a link, or that the failure detector considers gone
/// @param certificates of the links and the CA
/// @param whyYields see [IdentityConflicts#whyYields]
/// @param whyHung where the reactor hangs; empty if it runs
/// @param loads of the last seconds
public record NodeSample(
        MetadataView metadata,
        String state,
        List<String> troubles,
        List<NodeId> unreachable,
        List<HealthReport.Replica> replicas,
        List<TransactionStatus.Group> locks,
        List<HostFacts.Expiry> certificates,
        List<HealthReport.RelayedPeer> relays,
        List<IdentityConflicts.Conflict> conflicts,
        String whyYields,
        String whyHung,
        List<NodeLoad.Group> loads) {}
