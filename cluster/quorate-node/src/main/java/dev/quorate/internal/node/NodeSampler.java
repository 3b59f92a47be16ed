package dev.quorate.internal.node;

import dev.quorate.internal.node.health.HealthReport;
import dev.quorate.internal.node.health.HostFacts;
import dev.quorate.internal.node.health.NodeSample;
import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.internal.node.identity.SecurityReport;
import dev.quorate.internal.transport.RelayStats;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.NodeStatus;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Reads the state of a running node for its [HealthMonitor]. Thread-safe.
final class NodeSampler implements Supplier<NodeSample> {
    private static final Duration RENEWAL_LATEST = Duration.ofDays(3);

    private final AssembledNode node;
    private final NodeParts parts;

    NodeSampler(AssembledNode node, NodeParts parts) {
        this.node = node;
        this.parts = parts;
    }

    @Override
    public NodeSample get() {
        MetadataView metadata = node.metadata().view();
        NodeStatus status = node.status();
        return new NodeSample(
                metadata,
                status.lifecycle().word(),
                troubles(status),
                node.view().nodes().stream()
                        .filter(NodeSampler::isUnreachable)
                        .map(ClusterView.Node::id)
                        .toList(),
                parts.replicas().stream().map(HealthReport.Replica::of).toList(),
                node.transactionStatus().groups(),
                certificates(metadata),
                relays(),
                parts.identityWatch().conflicts(),
                parts.identityWatch().whyYields(),
                parts.whyHung(),
                parts.loadMeter().lastGroups());
    }

    private List<HealthReport.RelayedPeer> relays() {
        List<HealthReport.RelayedPeer> all = new ArrayList<>();
        for (RelayStats link : parts.links().relays()) {
            RelayStats.Detour detour = link.detour();
            if (detour != null) {
                all.add(
                        new HealthReport.RelayedPeer(
                                link.peer().value(), detour.relay().value(), detour.millis()));
            }
        }
        return all;
    }

    private static boolean isUnreachable(ClusterView.Node other) {
        return !other.linkUp()
                || other.reach() == ClusterView.Reach.DEAD
                || other.reach() == ClusterView.Reach.LEFT;
    }

    private static List<String> troubles(NodeStatus status) {
        List<String> troubles = new ArrayList<>();
        String cause =
                switch (status.lifecycle()) {
                    case Lifecycle.Ready _ -> "";
                    case Lifecycle.Degraded(String why) -> why;
                    case Lifecycle other -> "it is not ready, but " + other.describe();
                };
        if (!cause.isEmpty()) {
            troubles.add(cause);
        }
        for (NodeStatus.Part part : status.parts()) {
            if (!cause.endsWith(part.trouble())) {
                troubles.add(part.name() + ": " + part.trouble());
            }
        }
        return troubles;
    }

    private List<HostFacts.Expiry> certificates(MetadataView metadata) {
        List<HostFacts.Expiry> all = new ArrayList<>();
        ClusterSecurity security = node.security();
        if (security != null) {
            SecurityReport.Certificate own = security.report().certificate();
            long end = own.notAfter().getEpochSecond();
            // a certificate with a short life is renewed later
            long overdue = (own.renewAt().getEpochSecond() + end) / 2;
            all.add(
                    new HostFacts.Expiry(
                            HostFacts.Expiry.LINKS,
                            Math.max(overdue, end - RENEWAL_LATEST.toSeconds()),
                            end));
        }
        CaCertificate issuer = metadata.trust().issuer();
        if (issuer != null) {
            try {
                // the factory keeps what it has parsed
                all.add(
                        HostFacts.Expiry.of(
                                HostFacts.Expiry.CA,
                                (X509Certificate)
                                        CertificateFactory.getInstance("X.509")
                                                .generateCertificate(
                                                        new ByteArrayInputStream(
                                                                issuer.der().toByteArray()))));
            } catch (CertificateException _) {
                // the subsystem for certificates reports a CA that it cannot use
            }
        }
        return all;
    }
}
