package dev.quorate.internal.node.identity;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.enrolment.CertificatePolicy;
import dev.quorate.internal.enrolment.Claim;
import dev.quorate.internal.enrolment.EnrolmentDecision;
import dev.quorate.internal.enrolment.EnrolmentDecision.Issue;
import dev.quorate.internal.enrolment.EnrolmentDecision.Propose;
import dev.quorate.internal.enrolment.EnrolmentDecision.Refuse;
import dev.quorate.internal.enrolment.JoinTokenPolicy;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.EnrolmentReply.Issued;
import dev.quorate.internal.transport.EnrolmentReply.Issuer;
import dev.quorate.internal.transport.EnrolmentReply.Peer;
import dev.quorate.internal.transport.EnrolmentReply.Refusal;
import dev.quorate.internal.transport.EnrolmentRequest;
import dev.quorate.internal.transport.EnrolmentRequest.Announcement;
import dev.quorate.internal.transport.EnrolmentRequest.FetchIssuer;
import dev.quorate.internal.transport.EnrolmentRequest.Present;
import dev.quorate.internal.transport.EnrolmentRequest.Renew;
import dev.quorate.internal.transport.IssuerStore;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.enrolment.Registrar;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Answers certificate requests of other nodes: proposes the decision to group 0, waits until it is
/// applied on this node, and only then signs. Any node with the authority's key may do this: if
/// several nodes present the same join token, the log decides between them, not the node they
/// asked.
///
/// Thread-safe; its methods block.
final class CertificateIssuer implements Registrar {
    private static final int ATTEMPTS_MAX = 8;
    private static final Duration APPLIED_WAIT = Duration.ofSeconds(5);
    private static final Duration REJECTED_WAIT = Duration.ofMillis(200);
    private static final long TURN_SECONDS_MAX = 15;

    private final GroupZero groupZero;
    private final LiveIdentity identity;
    private final IssuerStore issuers;
    private final Duration validity;
    // one presentation at a time: if many nodes use one token, most are refused without a proposal
    private final ReentrantLock turn = new ReentrantLock(/* fair= */ true);

    CertificateIssuer(
            GroupZero groupZero, LiveIdentity identity, IssuerStore issuers, Duration validity) {
        this.groupZero = groupZero;
        this.identity = identity;
        this.issuers = issuers;
        this.validity = validity;
    }

    @Override
    public EnrolmentReply answer(@Nullable NodeId caller, EnrolmentRequest request) {
        if (!groupZero.view().founded()) {
            return elsewhere("this node has not loaded the cluster's metadata yet");
        }
        if (!groupZero.isCurrent() && !(request instanceof Renew)) {
            return elsewhere("this node has not caught up with its cluster yet");
        }
        try {
            return switch (request) {
                case Present present -> inTurn(present);
                case Renew renew -> renew(renew);
                case FetchIssuer fetch -> issuer(caller, fetch);
            };
        } catch (IOException e) {
            return new Refusal(Retry.LATER, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Refusal(Retry.LATER, "this node is stopping");
        }
    }

    /// Issues a certificate for a key that group 0 has assigned to a node.
    ///
    /// @return null if this node does not have the authority's key
    @Nullable List<X509Certificate> certify(
            MetadataView view, Issue decision, CertificateRequest request) {
        ClusterCa authority = issuers.find(decision.signer().sha256());
        if (authority == null) {
            return null;
        }
        X509Certificate leaf = leaf(authority, decision, request);
        CaCertificate old = view.trust().issuer();
        ClusterCa before = old == null ? null : issuers.find(old.sha256());
        // during a change of authority, nodes that were offline do not have the new root yet
        return before == null || before.rootSha256().equals(authority.rootSha256())
                ? List.of(leaf)
                : List.of(leaf, before.crossSign(authority.root()));
    }

    /// The root certificates that group 0 trusts.
    ///
    /// @throws IOException if one of them is not a valid certificate
    static List<X509Certificate> roots(MetadataView view) throws IOException {
        List<X509Certificate> roots = new ArrayList<>();
        for (CaCertificate trusted : view.trust().trusted()) {
            roots.add(ClusterCa.parseRoot(trusted.der()));
        }
        return roots;
    }

    /// `host:port` of a node's enrolment listener; empty if it has none.
    static String enrolmentAddress(NodeInfo node) {
        return node.addresses().getOrDefault("enrol", node.linksAddress());
    }

    private EnrolmentReply inTurn(Present present) throws InterruptedException, IOException {
        if (!turn.tryLock(TURN_SECONDS_MAX, TimeUnit.SECONDS)) {
            return new Refusal(Retry.LATER, "too many nodes present join tokens at the same time");
        }
        try {
            return present(present);
        } finally {
            turn.unlock();
        }
    }

    private EnrolmentReply present(Present present) throws IOException {
        Claim claim = claim(present);
        Refusal last = new Refusal(Retry.LATER, "too many nodes join at the same time");
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            MetadataView view = groupZero.view();
            if (!view.identities().stagedKey(identity.now().name().node()).isEmpty()) {
                // the new node gets only pinned keys, and must be able to reach at least this node
                return new Refusal(Retry.LATER, "this node is rotating its key");
            }
            EnrolmentDecision decision =
                    JoinTokenPolicy.present(view, groupZero.nowMicros(), claim);
            switch (decision) {
                case Issue issue -> {
                    return issued(view, issue, present.request(), peers(view));
                }
                case Refuse refuse -> {
                    boolean behind =
                            view.tokens().token(claim.tokenHash()) == null && !groupZero.leads();
                    return behind
                            ? elsewhere("this node does not have that join token yet")
                            : refusal(refuse);
                }
                case Propose(MetadataEntry entry) -> {
                    if (signerIsElsewhere(view)) {
                        return elsewhere("this node issues no certificates");
                    }
                    switch (propose(view, entry)) {
                        case Outcome.Rejected refused
                                when refused.code() != Outcome.Code.REFUSED -> {
                            return new Refusal(Retry.LATER, refused.sentence());
                        }
                        case Outcome.Rejected refused -> last = refusal(refused);
                        case Outcome.Applied _, Outcome.Unknown _ -> {}
                    }
                }
            }
        }
        return last;
    }

    /// Proposes an entry to group 0, and waits for a view that the next decision can be made with.
    Outcome propose(MetadataView seen, MetadataEntry entry) {
        Outcome outcome = groupZero.propose(entry);
        switch (outcome) {
            case Outcome.Applied(_, var position, _, _, _) ->
                    groupZero.await(position.index(), APPLIED_WAIT);
            // another proposal may have been applied first
            case Outcome.Rejected _, Outcome.Unknown _ ->
                    groupZero.await(seen.index() + 1, REJECTED_WAIT);
        }
        return outcome;
    }

    private static Refusal refusal(Outcome.Rejected refused) {
        Retry retry = refused.retry() == Outcome.Retry.NEVER ? Retry.NEVER : Retry.LATER;
        return new Refusal(retry, refused.sentence());
    }

    private EnrolmentReply renew(Renew renew) throws IOException {
        boolean current = groupZero.isCurrent();
        MetadataView view = groupZero.view();
        EnrolmentDecision decision =
                CertificatePolicy.renew(
                        view, groupZero.nowMicros(), renew.node(), renew.request().spkiSha256());
        return switch (decision) {
            case Issue issue ->
                    current
                            ? issued(view, issue, renew.request(), List.of())
                            : issuedAsOwn(issue, renew.request());
            case Refuse refuse -> refusal(refuse);
            case Propose _ -> throw new IllegalStateException("a renewal needs no proposal");
        };
    }

    private EnrolmentReply issuer(@Nullable NodeId caller, FetchIssuer fetch) {
        if (caller == null) {
            return new Refusal(
                    Retry.NEVER, "an authority's key is given only to nodes of the cluster");
        }
        String why = CertificatePolicy.issuerRefusal(groupZero.view(), caller, fetch.rootSha256());
        if (!why.isEmpty()) {
            return new Refusal(Retry.LATER, why);
        }
        ClusterCa authority = issuers.find(fetch.rootSha256());
        return authority == null
                ? elsewhere("this node does not hold that authority's key")
                : new Issuer(authority);
    }

    private EnrolmentReply issued(
            MetadataView view, Issue issue, CertificateRequest request, List<Peer> peers)
            throws IOException {
        List<X509Certificate> chain = certify(view, issue, request);
        return chain == null
                ? elsewhere("this node issues no certificates")
                : new Issued(issue.node(), chain, roots(view), peers);
    }

    /// Issues a certificate from the authority that issued this node's own, for a node that cannot
    /// restart without a certificate while group 0 has no leader. This node's view may be older
    /// than the last change of authority, but its certificate is not: a change ends only when all
    /// nodes have a new certificate.
    private EnrolmentReply issuedAsOwn(Issue issue, CertificateRequest request) {
        NodeIdentity own = identity.now();
        ClusterCa authority = issuers.find(own.issuerSha256());
        return authority == null
                ? elsewhere("this node issues no certificates")
                : new Issued(
                        issue.node(),
                        List.of(leaf(authority, issue, request)),
                        own.roots(),
                        List.of());
    }

    private X509Certificate leaf(ClusterCa authority, Issue issue, CertificateRequest request) {
        return authority.issue(
                issue.node(), request.key(), SecurityView.instant(issue.fromMicros()), validity);
    }

    private boolean signerIsElsewhere(MetadataView view) {
        CaCertificate signer = view.trust().signer();
        return signer != null && issuers.find(signer.sha256()) == null;
    }

    static List<Peer> peers(MetadataView view) {
        List<Peer> peers = new ArrayList<>();
        for (NodeInfo node : view.topology().nodes()) {
            if (!view.isRevoked(node.id())) {
                peers.add(
                        new Peer(
                                node.id(),
                                node.spkiPin(),
                                node.linksAddress(),
                                enrolmentAddress(node)));
            }
        }
        return peers;
    }

    private static Claim claim(Present present) {
        Announcement announced = present.announcement();
        return new Claim(
                JoinToken.hashOf(present.secret()),
                present.request().spkiSha256(),
                announced.links(),
                announced.client(),
                announced.addresses(),
                announced.labels(),
                new VersionRange(announced.wireMin(), announced.wireMax()));
    }

    private static Refusal refusal(Refuse refuse) {
        return new Refusal(refuse.retry(), refuse.sentence());
    }

    private static Refusal elsewhere(String sentence) {
        return new Refusal(Retry.REDIRECT, sentence);
    }
}
