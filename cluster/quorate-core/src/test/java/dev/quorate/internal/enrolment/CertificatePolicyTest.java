package dev.quorate.internal.enrolment;

import static dev.quorate.internal.enrolment.TestMetadata.FIRST_CA;
import static dev.quorate.internal.enrolment.TestMetadata.SECOND_CA;
import static dev.quorate.internal.enrolment.TestMetadata.hash;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.enrolment.EnrolmentDecision.Issue;
import dev.quorate.internal.enrolment.EnrolmentDecision.Refuse;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.types.NodeId;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Which nodes get a new certificate, from which authority, and which nodes may issue.
class CertificatePolicyTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);

    private final TestMetadata metadata = new TestMetadata();

    @Test
    void nodeThatHoldsItsPinnedKeyIsRenewed() {
        assertThat(renew(N1, 1)).isEqualTo(new Issue(N1, 5, FIRST_CA));
    }

    @Test
    void aCertificateIsNotRenewedForAnotherKey() {
        assertThat(renew(N1, 2)).isInstanceOf(Refuse.class);
        assertThat(renew(N1, 99)).isInstanceOf(Refuse.class);
    }

    @Test
    void aRevokedNodeGetsNeitherACertificateNorTheAuthoritysKey() {
        metadata.apply(MetadataEntry.RevokeIdentity.ofNode(N1, "stolen"));
        assertThat(renew(N1, 1)).isInstanceOf(Refuse.class).asString().contains("stolen");
        assertThat(CertificatePolicy.issuerRefusal(metadata.view(), N1, FIRST_CA.sha256()))
                .isNotEmpty();
    }

    @Test
    void onlyHoldersOfGroupZeroMayIssueAndOnlyForATrustedAuthority() {
        assertThat(CertificatePolicy.issuerRefusal(metadata.view(), N1, FIRST_CA.sha256()))
                .isEmpty();
        assertThat(CertificatePolicy.issuerRefusal(metadata.view(), N1, SECOND_CA.sha256()))
                .isEqualTo("that authority is not trusted");
        assertThat(
                        CertificatePolicy.issuerRefusal(
                                metadata.view(), new NodeId(9), FIRST_CA.sha256()))
                .contains("not a node");
    }

    @Test
    void duringARotationEveryNodeReissuesAndReportsItOnce() {
        // given
        metadata.apply(new CaTrustChange.Stage(SECOND_CA));

        // then the staged authority signs, and each node reports its new certificate once
        assertThat(renew(N2, 2)).isEqualTo(new Issue(N2, 5, SECOND_CA));
        assertThat(CertificatePolicy.report(metadata.view(), N2, FIRST_CA.sha256())).isNull();
        assertThat(metadata.apply(new CaTrustChange.Finalize(SECOND_CA.sha256())))
                .isInstanceOf(MetadataOutcome.Rejected.class);
        for (long id = 1; id <= 3; id++) {
            metadata.apply(
                    Objects.requireNonNull(
                            CertificatePolicy.report(
                                    metadata.view(), new NodeId(id), SECOND_CA.sha256())));
        }
        assertThat(CertificatePolicy.report(metadata.view(), N2, SECOND_CA.sha256())).isNull();
        assertThat(metadata.apply(new CaTrustChange.Finalize(SECOND_CA.sha256())))
                .isEqualTo(new MetadataOutcome.Applied());
        assertThat(metadata.view().trust().trusted()).containsExactly(SECOND_CA);
    }

    private EnrolmentDecision renew(NodeId node, int key) {
        return CertificatePolicy.renew(metadata.view(), 5, node, hash(key));
    }
}
