package dev.quorate.internal.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.IssuerStore;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a node does to its certificates and authorities while it replays group 0, and when its
/// clock was wrong.
class CertificateRenewerTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final NodeId SELF = new NodeId(1);
    private static final Duration VALIDITY = Duration.ofDays(30);

    @TempDir Path directory;
    private final ClusterCa retired = ClusterCa.create(CLUSTER);
    private final ClusterCa present = ClusterCa.create(CLUSTER);
    private final ReplayedGroupZero groupZero = new ReplayedGroupZero();
    private IssuerStore issuers;

    @BeforeEach
    void openIssuers() throws IOException {
        issuers = IssuerStore.open(directory, CLUSTER);
    }

    @Test
    void aHalfReplayedViewDeletesNoKeyAndChangesNoCertificate() throws Exception {
        // given a node of the present authority, whose log begins with the retired one
        issuers.keep(retired);
        issuers.keep(present);
        groupZero.applied(
                new MetadataEntry.SetClusterSetting(
                        ClusterSettings.CLUSTER_ID, CLUSTER.toString()));
        LiveIdentity identity = identity(Instant.now());
        NodeIdentity before = identity.now();
        groupZero.applied(new CaTrustChange.Establish(ca(retired)));

        try (CertificateRenewer renewer = renewer(identity)) {
            // when the keeper has looked at that view again and again
            groupZero.awaitQuestions();

            // then nothing has happened
            assertThat(issuers.held()).hasSize(2);
            assertThat(identity.now()).isSameAs(before);

            // and once all is applied, the retired key goes
            groupZero.applied(new CaTrustChange.Stage(ca(present)));
            groupZero.applied(new CaTrustChange.Finalize(present.rootSha256()));
            groupZero.confirm();
            renewer.nudge();
            Awaitility.await().until(() -> issuers.held().equals(List.of(present.rootSha256())));
            assertThat(identity.now().issuerSha256()).isEqualTo(present.rootSha256());
        }
    }

    @Test
    void aCertificateFromAClockThatWasAheadIsReplacedByTheNodeItself() throws Exception {
        // given a certificate that was issued three hours ahead of the time
        issuers.keep(present);
        LiveIdentity identity = identity(Instant.now().plus(Duration.ofHours(3)));
        assertThat(identity.now().isValidAt(Instant.now())).isFalse();

        // when the node looks at it, though it reaches no other
        try (CertificateRenewer _ = renewer(identity)) {
            // then it has one that is valid now
            Awaitility.await().until(() -> identity.now().isValidAt(Instant.now()));
        }
    }

    @Test
    void aCertificateIsIssuedByTheClustersTimeNotByTheNodesOwnClock() throws Exception {
        issuers.keep(present);
        LiveIdentity identity = identity(Instant.now());
        Duration ahead = Duration.ofHours(-3);
        groupZero.correctClock(ahead);

        try (CertificateRenewer renewer = renewer(identity)) {
            NodeIdentity renewed = renewer.renew().get();

            assertThat(renewed.isValidAt(Instant.now().plus(ahead))).isTrue();
        }
    }

    private LiveIdentity identity(Instant from) {
        NodeIdentity made = present.newIdentity(SELF, VALIDITY);
        return new LiveIdentity(
                made.with(
                        List.of(present.issue(SELF, made.request().key(), from, VALIDITY)),
                        made.roots()));
    }

    private CertificateRenewer renewer(LiveIdentity identity) {
        EnrolmentPeers doors = new EnrolmentPeers(SELF, node -> null, List.of());
        RenewerParts parts =
                new RenewerParts(
                        directory,
                        identity,
                        issuers,
                        groupZero,
                        doors,
                        new CertificateIssuer(groupZero, identity, issuers, VALIDITY),
                        VALIDITY);
        CertificateRenewer renewer = new CertificateRenewer(parts, new Random(1));
        renewer.start();
        return renewer;
    }

    private static CaCertificate ca(ClusterCa authority) {
        return CaCertificate.of(ClusterCa.der(authority.root()));
    }
}
