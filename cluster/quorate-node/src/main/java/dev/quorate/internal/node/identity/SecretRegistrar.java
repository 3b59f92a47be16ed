package dev.quorate.internal.node.identity;

import dev.quorate.api.Outcome;
import dev.quorate.internal.enrolment.AdmissionPolicy;
import dev.quorate.internal.enrolment.EnrolmentDecision;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.enrolment.MemberSilence;
import dev.quorate.internal.node.config.FormationSettings;
import dev.quorate.internal.node.directory.FoundingTicket;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentReply.Issued;
import dev.quorate.internal.transport.IssuerStore;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.enrolment.AdmissionGrant;
import dev.quorate.internal.transport.enrolment.SecretExchange;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replies to nodes that have proved the cluster's secret, as the [AdmissionPolicy] decides.
/// Thread-safe; its replies block.
final class SecretRegistrar implements SecretExchange.Host, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SecretRegistrar.class);
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);
    private static final int ATTEMPTS_MAX = 3;

    private final SecretExchange.Credentials credentials;
    private final Duration validity;
    private final GroupZero groupZero;
    private final LiveIdentity identity;
    private final IssuerStore issuers;
    private final CertificateIssuer issuer;
    private final ClusterId cluster;
    private final @Nullable FoundingTicket ticket;

    /// Its calls hold its monitor.
    private final AdmissionPolicy policy;

    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile String reported = "";
    private volatile @Nullable Function<MemberNotice, MemberNotice> notices;
    private volatile Consumer<Inquiry> inquiries = _ -> {};

    SecretRegistrar(
            QuorateConfig config,
            GroupZero groupZero,
            LiveIdentity identity,
            IssuerStore issuers,
            CertificateIssuer issuer) {
        FormationSettings settings = config.formation();
        this.groupZero = groupZero;
        this.identity = identity;
        this.issuers = issuers;
        this.issuer = issuer;
        credentials = new SecretExchange.Credentials(settings.name(), settings.secretFile());
        validity = config.links().certificateValidity();
        cluster = identity.now().name().cluster();
        Path copy = new NodeDirectory(config.directory()).founders();
        ticket = Files.exists(copy) ? FoundingTicket.load(copy) : null;
        List<Bytes> founderKeys =
                ticket == null || !ticket.cluster().equals(cluster)
                        ? List.of()
                        : ticket.peers().stream().map(KnownPeer::spkiPin).toList();
        policy =
                new AdmissionPolicy(
                        cluster,
                        identity.now().name().node(),
                        founderKeys,
                        settings.replaceAfter().toNanos());
        if (settings.cluster() == null) {
            LOG.info(
                    "Setting recommended: cluster.id = \"{}\", so that founders with lost"
                            + " directories found no second cluster",
                    cluster);
        }
    }

    /// Starts to measure the silence of the other members, until [#close].
    void watch(Predicate<NodeId> isHeard) {
        Thread.ofVirtual().name("quorate-admission").start(() -> observe(isHeard));
    }

    @Override
    public SecretExchange.Credentials credentials() {
        return credentials;
    }

    void reportTo(Function<MemberNotice, MemberNotice> ofMembers, Consumer<Inquiry> ofEmptyNodes) {
        notices = ofMembers;
        inquiries = ofEmptyNodes;
    }

    @Override
    public @Nullable MemberNotice noticed(MemberNotice notice) {
        var receiver = notices;
        return receiver == null ? null : receiver.apply(notice);
    }

    @Override
    public InquiryReply reply(Inquiry inquiry) {
        inquiries.accept(inquiry);
        Bytes signer = identity.now().issuerSha256();
        Bytes held = issuers.find(signer) == null ? Bytes.EMPTY : signer;
        MetadataView view = groupZero.view();
        AdmissionPolicy.Verdict verdict = policy.decideAlone(view, held, inquiry);
        String cause = "other nodes join at the same time";
        for (int proposals = 0; proposals < ATTEMPTS_MAX; ) {
            switch (verdict) {
                case AdmissionPolicy.ConfirmView _ -> {
                    view = groupZero.confirmed(CONFIRMATION);
                    if (view == null) {
                        String lost = groupZero.lostQuorum();
                        return new InquiryReply.NotYet(
                                lost.isEmpty() ? "group 0 does not answer" : lost);
                    }
                    synchronized (policy) {
                        verdict = policy.decide(view, inquiry);
                    }
                }
                case AdmissionPolicy.Register register -> {
                    proposals++;
                    cause = propose(view, register, inquiry, cause);
                    verdict = new AdmissionPolicy.ConfirmView();
                }
                case AdmissionPolicy.HandTicket handing -> {
                    return granted(() -> handTicket(handing, inquiry));
                }
                case AdmissionPolicy.Certify certify -> {
                    MetadataView decided = view;
                    return granted(() -> certify(decided, certify, inquiry));
                }
                case AdmissionPolicy.NameInUse(String sentence) -> {
                    if (!sentence.equals(reported)) {
                        reported = sentence;
                        LOG.warn("Refused to enrol a node: {}", sentence);
                    }
                    return new InquiryReply.NotYet(sentence);
                }
                case AdmissionPolicy.Decline(InquiryReply reply) -> {
                    return reply;
                }
            }
        }
        return new InquiryReply.NotYet(cause);
    }

    @Override
    public void close() {
        closed.countDown();
    }

    private void observe(Predicate<NodeId> isHeard) {
        try {
            while (!closed.await(MemberSilence.PERIOD_NANOS, TimeUnit.NANOSECONDS)) {
                synchronized (policy) {
                    policy.observe(groupZero.view(), isHeard, System.nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Proposes the entry, and returns why group 0 rejected it, or `otherwise`.
    private String propose(
            MetadataView view, AdmissionPolicy.Register step, Inquiry inquiry, String otherwise) {
        Outcome outcome = issuer.propose(view, step.entry());
        if (outcome instanceof Outcome.Applied && step.replaced() != null) {
            LOG.warn(
                    "Replaced member {}: it was silent, and an empty node has its name {}",
                    step.replaced(),
                    inquiry.name());
        }
        return outcome instanceof Outcome.Rejected refused ? refused.sentence() : otherwise;
    }

    private interface GrantSource {
        AdmissionGrant make() throws IOException;
    }

    private InquiryReply granted(GrantSource source) {
        try {
            AdmissionGrant grant = source.make();
            LOG.info("Granted enrolment by the cluster's secret to {}", grant.issued().node());
            return grant.toReply(cluster);
        } catch (IOException e) {
            return new InquiryReply.NotYet(String.valueOf(e.getMessage()));
        }
    }

    private AdmissionGrant handTicket(AdmissionPolicy.HandTicket handing, Inquiry inquiry)
            throws IOException {
        NodeIdentity own = identity.now();
        ClusterCa authority = issuers.find(handing.authority());
        if (authority == null) {
            throw new IOException("it does not have the CA's key");
        }
        X509Certificate leaf =
                authority.issue(
                        handing.node(),
                        CertificateRequest.parse(inquiry.request()).key(),
                        validity);
        return new AdmissionGrant(
                new Issued(handing.node(), List.of(leaf), own.roots(), List.of()),
                authority,
                Objects.requireNonNull(ticket).of(handing.node()).encode());
    }

    private AdmissionGrant certify(
            MetadataView view, AdmissionPolicy.Certify certify, Inquiry inquiry)
            throws IOException {
        if (!view.identities().stagedKey(identity.now().name().node()).isEmpty()) {
            // the new node gets only pinned keys, and must be able to reach at least this node
            throw new IOException("it is rotating its key");
        }
        List<X509Certificate> chain =
                issuer.certify(
                        view,
                        new EnrolmentDecision.Issue(
                                certify.node(), groupZero.nowMicros(), certify.signer()),
                        CertificateRequest.parse(inquiry.request()));
        if (chain == null) {
            throw new IOException("it does not have the CA's key");
        }
        return new AdmissionGrant(
                new Issued(
                        certify.node(),
                        chain,
                        CertificateIssuer.roots(view),
                        CertificateIssuer.peers(view)),
                /* authority= */ null,
                Bytes.EMPTY);
    }
}
