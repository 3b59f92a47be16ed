package dev.quorate.internal.node.identity;

import dev.quorate.api.Outcome;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.JoinTokenPolicy;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.IssuerStore;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.Pins;
import dev.quorate.internal.transport.enrolment.EnrolmentServer;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.JoinTokenState;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.DenyNode;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.identity.SecurityRefused;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Certificates, authorities, join tokens and revocations of the cluster, with the operations to
/// change them. Thread-safe; methods that change something wait for group 0.
public final class ClusterSecurity implements AutoCloseable {
    private static final Duration APPLIED_WAIT = Duration.ofSeconds(5);
    private static final Duration RENEWAL_WAIT = Duration.ofMinutes(2);
    private static final Duration TOKEN_MIN = Duration.ofSeconds(1);
    private static final Duration TOKEN_MAX = Duration.ofDays(365);
    private static final int SEEDS_MAX = 8;

    private final GroupZero groupZero;
    private final LiveIdentity identity;
    private final IssuerStore issuers;
    private final CertificateRenewer renewer;
    private final EnrolmentServer enrolment;
    private final CertificateIssuer issuer;
    private volatile @Nullable SecretRegistrar registrar;

    private ClusterSecurity(
            GroupZero groupZero,
            LiveIdentity identity,
            IssuerStore issuers,
            CertificateRenewer renewer,
            EnrolmentServer enrolment,
            CertificateIssuer issuer) {
        this.issuer = issuer;
        this.groupZero = groupZero;
        this.identity = identity;
        this.issuers = issuers;
        this.renewer = renewer;
        this.enrolment = enrolment;
    }

    /// Settings of a node's certificate handling.
    ///
    /// @param directory the node's directory
    /// @param bind listen address for enrolment (TCP)
    /// @param validity validity of the certificates that this node issues
    /// @param peers nodes to ask before group 0's state is available
    public record Settings(
            Path directory, InetSocketAddress bind, Duration validity, List<KnownPeer> peers) {}

    /// Starts the enrolment listener and the renewal of certificates.
    ///
    /// @throws java.io.UncheckedIOException if the listener's address cannot be bound
    public static ClusterSecurity start(
            Settings settings,
            LiveIdentity identity,
            IssuerStore issuers,
            Pins pins,
            GroupZero groupZero) {
        CertificateIssuer issuer =
                new CertificateIssuer(groupZero, identity, issuers, settings.validity());
        NodeId self = identity.now().name().node();
        RenewerParts parts =
                new RenewerParts(
                        settings.directory(),
                        identity,
                        issuers,
                        groupZero,
                        new EnrolmentPeers(self, pins, settings.peers()),
                        issuer,
                        settings.validity());
        CertificateRenewer renewer = new CertificateRenewer(parts, new SecureRandom());
        EnrolmentServer enrolment = EnrolmentServer.start(settings.bind(), identity, pins, issuer);
        renewer.start();
        return new ClusterSecurity(groupZero, identity, issuers, renewer, enrolment, issuer);
    }

    /// The identity with a new certificate of the same authority, for a node that restarts with an
    /// expired one; null if this node does not have the authority's key.
    public static @Nullable NodeIdentity renewedAlone(
            NodeIdentity expired, IssuerStore issuers, Duration validity) {
        return RenewerParts.renewedAlone(expired, issuers, Instant.now(), validity);
    }

    /// Triggers a check because group 0 or a link has changed. Does not block.
    public void nudge() {
        renewer.nudge();
    }

    /// Admits nodes that prove the secret of `cluster.secret-file`, if that is set.
    ///
    /// @param isHeard whether another node answers at present
    public void admitBySecret(QuorateConfig config, Predicate<NodeId> isHeard) {
        if (config.formation().isSet()) {
            SecretRegistrar started =
                    new SecretRegistrar(config, groupZero, identity, issuers, issuer);
            registrar = started;
            started.watch(isHeard);
            enrolment.serveBySecret(started);
        }
    }

    /// Passes on what nodes with the cluster's secret state about themselves.
    public void reportTo(
            Function<MemberNotice, MemberNotice> notices, Consumer<Inquiry> inquiries) {
        SecretRegistrar started = registrar;
        if (started != null) {
            started.reportTo(notices, inquiries);
        }
    }

    /// Why the certificates are not as required; empty if they are.
    public String trouble() {
        Instant now = SecurityView.instant(groupZero.nowMicros());
        // a failed renewal is reported only once the certificate has expired: retries may still
        // succeed
        return renewer.trouble().isEmpty() || identity.now().isValidAt(now)
                ? renewer.missingIssuer()
                : "the certificate is valid from %s to %s and could not be renewed: %s"
                        .formatted(
                                identity.now().notBefore(),
                                identity.now().notAfter(),
                                renewer.trouble());
    }

    /// The current state of certificates and authorities.
    public SecurityReport report() {
        MetadataView view = groupZero.view();
        return new SecurityReport(
                SecurityView.certificate(identity.now(), renewer.renewAt()),
                SecurityView.trust(view, issuers.held()),
                SecurityView.revoked(view),
                renewer.trouble());
    }

    /// All join tokens in group 0's state.
    public List<SecurityReport.Token> tokens() {
        return SecurityView.tokens(groupZero.view());
    }

    /// Renews this node's certificate now.
    ///
    /// @throws SecurityRefused if no node issued a certificate
    public NodeIdentity renew() {
        return await(renewer.renew(), "The certificate was not renewed");
    }

    /// Replaces this node's key, without interrupting its links. Returns after some seconds, when
    /// the old key is no longer pinned. All nodes must run.
    ///
    /// @throws SecurityRefused if the node keeps its key, or the rotation has not ended in two
    ///   minutes
    public NodeIdentity rotateKey() {
        var _ = current();
        CompletableFuture<NodeIdentity> done = renewer.keys().rotate();
        renewer.nudge();
        return await(done, "The key was not rotated");
    }

    /// Sets the call with which [#rotateKey] finds those of some nodes that have a staged key on
    /// disk.
    public void findStoredKeysWith(BiFunction<List<NodeId>, Bytes, Set<NodeId>> call) {
        renewer.keys().askThrough(call);
    }

    private static NodeIdentity await(CompletableFuture<NodeIdentity> done, String otherwise) {
        try {
            return done.get(RENEWAL_WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new SecurityRefused(otherwise + ": " + cause.getMessage() + ".", e);
        } catch (TimeoutException e) {
            throw new SecurityRefused(otherwise + " in time.", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SecurityRefused("Interrupted.", e);
        }
    }

    /// Starts to replace the authority: from now on the next one is trusted as well, and every node
    /// gets a new certificate from it.
    ///
    /// @param brought a directory with `ca.key` and `ca.pem`; null to create a new authority
    /// @return SHA-256 of the staged root
    public Bytes stageAuthority(@Nullable Path brought) {
        ClusterId cluster = identity.now().name().cluster();
        MetadataView view = current();
        NodeInfo self = view.topology().node(identity.now().name().node());
        if (self != null && self.isObserver()) {
            throw new SecurityRefused(
                    "An observer never has the key of an authority; run the command on another"
                            + " node.");
        }
        CaCertificate staged = view.trust().staged();
        if (staged != null && brought == null) {
            throw new SecurityRefused(
                    staged + " is staged already; finalize or abandon that change first.");
        }
        ClusterCa next = ClusterCa.create(cluster);
        try {
            next = brought == null ? next : ClusterCa.load(brought, cluster);
            renewer.reserve(next.rootSha256());
            issuers.keep(next);
        } catch (IOException e) {
            throw new SecurityRefused("No authority was staged: " + e.getMessage() + ".", e);
        }
        try {
            commit(
                    new CaTrustChange.Stage(CaCertificate.of(ClusterCa.der(next.root()))),
                    "No authority was staged");
            return next.rootSha256();
        } finally {
            renewer.release(next.rootSha256());
        }
    }

    /// Completes the change of authority: the old one is no longer trusted.
    ///
    /// @throws SecurityRefused unless every node has a certificate of the new authority
    public void finalizeAuthority() {
        commit(
                new CaTrustChange.Finalize(stagedHash()),
                "The change of the authority was not finalized");
    }

    /// Cancels the change of authority; nodes return to the old one.
    public void abandonAuthority() {
        commit(
                new CaTrustChange.Abandon(stagedHash()),
                "The change of the authority was not abandoned");
    }

    /// Revokes a node's key for ever. Each node closes its link to the revoked one when it applies
    /// the entry.
    ///
    /// @param care whether the revocation may leave a group without a majority of its voters
    public void revoke(NodeId node, String reason, DenyNode.Care care) {
        NodeId self = identity.now().name().node();
        if (node.equals(self)) {
            throw new SecurityRefused(
                    "A node cannot revoke itself; run the command on another node.");
        }
        List<NodeId> silent =
                groupZero.view().topology().nodes().stream()
                        .map(NodeInfo::id)
                        .filter(other -> !other.equals(self) && !other.equals(node))
                        .filter(other -> !groupZero.linked(other))
                        .toList();
        commit(new DenyNode(node, reason, silent, care), node + " was not revoked");
    }

    /// Creates a join token. Its secret is not stored and cannot be shown again.
    ///
    /// @param lasts how long the token is valid
    public JoinToken createToken(Duration lasts) {
        if (lasts.compareTo(TOKEN_MIN) < 0 || lasts.compareTo(TOKEN_MAX) > 0) {
            throw new SecurityRefused(
                    "A join token must be valid for between 1 second and 365 days.");
        }
        MetadataView view = groupZero.view();
        List<Bytes> authorities = new ArrayList<>();
        for (CaCertificate trusted : view.trust().trusted()) {
            authorities.add(trusted.sha256());
        }
        List<String> seeds = seeds(view);
        if (authorities.isEmpty() || seeds.isEmpty()) {
            throw new SecurityRefused("This node has not loaded the cluster's metadata yet.");
        }
        Instant expiry = Instant.now().plus(lasts);
        JoinToken token =
                JoinToken.create(identity.now().name().cluster(), expiry, authorities, seeds);
        commit(
                new JoinTokenTransition.Register(
                        token.hash(), ChronoUnit.MICROS.between(Instant.EPOCH, token.expiry())),
                "No join token was created");
        return token;
    }

    /// Revokes a join token. A node that has presented it but has not connected yet is refused.
    ///
    /// @param id the first hexadecimal digits of the token's hash, enough to be unique
    public void revokeToken(String id) {
        MetadataView view = current();
        List<JoinTokenState> found =
                view.tokens().tokens().stream()
                        .filter(token -> SecurityView.hex(token.hash()).startsWith(id))
                        .toList();
        if (id.isEmpty() || found.size() != 1) {
            throw new SecurityRefused(
                    found.isEmpty() || id.isEmpty()
                            ? "There is no join token " + id + "."
                            : id + " matches " + found.size() + " join tokens; use more digits.");
        }
        commit(
                JoinTokenPolicy.withdrawal(view, found.getFirst().hash()),
                "The join token was not revoked");
    }

    @Override
    public void close() {
        enrolment.close();
        SecretRegistrar started = registrar;
        if (started != null) {
            started.close();
        }
        renewer.close();
    }

    /// The view with every change that was made before the call, on any node.
    private MetadataView current() {
        MetadataView view = groupZero.confirmed(Duration.ofSeconds(5));
        if (view == null) {
            throw new SecurityRefused("Nothing was changed: group 0 does not answer. Retry later.");
        }
        return view;
    }

    private Bytes stagedHash() {
        CaCertificate staged = current().trust().staged();
        if (staged == null) {
            throw new SecurityRefused("No change of the authority is in progress.");
        }
        return staged.sha256();
    }

    private List<String> seeds(MetadataView view) {
        List<String> seeds = new ArrayList<>();
        for (NodeInfo node : view.topology().nodes()) {
            String address = CertificateIssuer.enrolmentAddress(node);
            if (!address.isEmpty() && !view.isRevoked(node.id()) && seeds.size() < SEEDS_MAX) {
                seeds.add(address);
            }
        }
        return seeds;
    }

    private void commit(MetadataEntry entry, String otherwise) {
        switch (groupZero.propose(entry)) {
            case Outcome.Applied(_, var position, _, _, _) ->
                    groupZero.await(position.index(), APPLIED_WAIT);
            case Outcome.Rejected refused ->
                    throw new SecurityRefused(otherwise + ": " + refused.sentence() + ".");
            case Outcome.Unknown(String sentence) ->
                    throw new SecurityRefused(
                            otherwise
                                    + ", or the outcome is unknown: "
                                    + sentence
                                    + ". Check the status and retry.");
        }
        renewer.nudge();
    }
}
