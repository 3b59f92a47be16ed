package dev.quorate.internal.node.identity;

import dev.quorate.api.Outcome;
import dev.quorate.internal.enrolment.CertificatePolicy;
import dev.quorate.internal.enrolment.JoinTokenPolicy;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.types.Backoff;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.JoinTokenState;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renews a node's certificate and updates its trusted authorities as group 0 requires, on its own
/// thread.
///
/// It is a virtual thread, so that an interrupt ends blocking socket operations, too. Each check
/// compares the actual state with the required state and takes the next step, so missed events and
/// failed steps do no harm.
final class CertificateRenewer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewer.class);
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final Duration ROTATION_LOOK = Duration.ofMillis(100);
    private static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final long MISSING_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final int PROPOSALS_MAX = 32;

    private final RenewerParts parts;
    private final KeyRotator keys;
    private final double jitter;
    private final Thread thread;
    private final Semaphore news = new Semaphore(0);
    private final ConcurrentLinkedQueue<CompletableFuture<NodeIdentity>> wanted =
            new ConcurrentLinkedQueue<>();
    private final Set<Bytes> reserved = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;
    private volatile String trouble = "";
    private volatile String missingIssuer = "";
    private long issuerMissingSinceNanos = System.nanoTime();
    private final Backoff backoff = new Backoff(RETRY_NANOS_MIN, RETRY_NANOS_MAX);
    private long quietUntilNanos = System.nanoTime();
    private long fetchAfterNanos = quietUntilNanos;

    /// @param random spreads the renewals of nodes whose certificates were issued at the same time
    CertificateRenewer(RenewerParts parts, RandomGenerator random) {
        this.parts = parts;
        keys = new KeyRotator(parts, this::propose);
        jitter = random.nextDouble();
        thread = Thread.ofVirtual().name("quorate-identity").unstarted(this::run);
    }

    KeyRotator keys() {
        return keys;
    }

    /// Starts the thread.
    void start() {
        thread.start();
    }

    /// Triggers a check because something has changed. Any thread; does not block.
    void nudge() {
        news.release();
    }

    /// Why the certificates are not as required; empty if they are.
    String trouble() {
        return trouble;
    }

    /// Why this node cannot issue certificates although it should; empty if it can or need not.
    String missingIssuer() {
        return missingIssuer;
    }

    /// When the certificate is due for renewal.
    Instant renewAt() {
        return parts.identity().now().renewAt(jitter);
    }

    /// Renews the certificate now. Completes with the new identity, or with the failure.
    CompletableFuture<NodeIdentity> renew() {
        CompletableFuture<NodeIdentity> done = new CompletableFuture<>();
        wanted.add(done);
        nudge();
        if (closed) {
            done.completeExceptionally(new IOException("this node is stopping"));
        }
        return done;
    }

    /// Keeps an authority's key although group 0 does not trust it yet, because its staging is
    /// about to be proposed.
    void reserve(Bytes rootSha256) {
        reserved.add(rootSha256);
    }

    /// Ends a reservation made by [#reserve].
    void release(Bytes rootSha256) {
        reserved.remove(rootSha256);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        keys.fail("this node is stopping");
        for (var left = wanted.poll(); left != null; left = wanted.poll()) {
            left.completeExceptionally(new IOException("this node is stopping"));
        }
    }

    private void run() {
        while (!closed) {
            check();
            try {
                if (news.tryAcquire(
                        (keys.isBusy() ? ROTATION_LOOK : LOOK).toMillis(), TimeUnit.MILLISECONDS)) {
                    news.drainPermits();
                }
            } catch (InterruptedException e) {
                // either close() was called, which the loop condition checks, or the interrupt has
                // no meaning here
            }
        }
    }

    private void check() {
        boolean current =
                parts.groupZero().isCurrent() || parts.groupZero().confirmed(LOOK) != null;
        MetadataView view = parts.groupZero().view();
        // an unconfirmed view may be outdated and trust authorities that have been removed since
        boolean known = current && view.founded();
        CompletableFuture<NodeIdentity> asked = wanted.poll();
        try {
            if (known) {
                keepIssuers(view);
            }
            renewIfDue(view, known, asked);
            if (known) {
                trust(view);
                propose(CertificatePolicy.report(view, parts.self(), used().issuerSha256()));
                if (parts.groupZero().leads()) {
                    leaderTasks(view);
                }
                keys.advance();
            }
            trouble = "";
            backoff.reset();
        } catch (IOException | RuntimeException e) {
            if (asked != null) {
                asked.completeExceptionally(e);
            }
            failed(e);
        }
    }

    private void failed(Exception failure) {
        String sentence = String.valueOf(failure.getMessage());
        if (closed) {
            return;
        }
        if (!sentence.equals(trouble)) {
            LOG.warn("Check of this node's certificates failed: {}", sentence);
            LOG.debug("Cause:", failure);
        }
        trouble = sentence;
        quietUntilNanos = System.nanoTime() + backoff.nextNanos(System.nanoTime());
    }

    private NodeIdentity used() {
        return parts.identity().now();
    }

    /// Fetches the keys of all trusted authorities if this node issues certificates, and deletes
    /// the keys of others.
    private void keepIssuers(MetadataView view) throws IOException {
        List<Bytes> trusted = view.trust().trusted().stream().map(CaCertificate::sha256).toList();
        for (Bytes held : parts.issuers().held()) {
            if (!trusted.contains(held) && !reserved.contains(held) && isRetired(held)) {
                LOG.info(
                        "Key of authority {} deleted: the authority is no longer trusted",
                        hex(held));
                parts.issuers().discard(held);
            }
        }
        for (Bytes root : trusted) {
            boolean missing =
                    parts.issuers().find(root) == null
                            && CertificatePolicy.issuerRefusal(view, parts.self(), root).isEmpty();
            if (missing && System.nanoTime() - fetchAfterNanos >= 0) {
                ClusterCa fetched = parts.peers().issuer(view, used(), root);
                if (fetched == null) {
                    fetchAfterNanos = System.nanoTime() + RETRY_NANOS_MIN;
                } else {
                    parts.issuers().keep(fetched);
                    LOG.info(
                            "Key of authority {} received: this node issues its certificates",
                            hex(root));
                }
            }
        }
        noticeMissingIssuer(view);
    }

    /// Whether group 0 no longer trusts the authority. Needs a confirmed view, since this node may
    /// delete the last copy of the key.
    private boolean isRetired(Bytes rootSha256) {
        MetadataView now = parts.groupZero().confirmed(LOOK);
        return now != null
                && now.trust().issuer() != null
                && now.trust().trusted().stream().noneMatch(ca -> ca.sha256().equals(rootSha256));
    }

    /// Reports that this node should issue certificates but lacks the authority's key. Waits before
    /// the first report, because the key may still arrive.
    private void noticeMissingIssuer(MetadataView view) {
        CaCertificate signer = view.trust().signer();
        if (signer == null
                || parts.issuers().find(signer.sha256()) != null
                || !CertificatePolicy.issuerRefusal(view, parts.self(), signer.sha256())
                        .isEmpty()) {
            issuerMissingSinceNanos = System.nanoTime();
            missingIssuer = "";
        } else if (missingIssuer.isEmpty()
                && System.nanoTime() - issuerMissingSinceNanos >= MISSING_NANOS_MAX) {
            missingIssuer =
                    "no node has sent the key of certificate authority %s to this node; if none has it, nodes cannot join or renew: replace the authority with `quorate cert rotate-ca stage`"
                            .formatted(hex(signer.sha256()));
            LOG.warn("{}", missingIssuer);
        }
    }

    /// @param known whether the view is confirmed as up to date
    private void renewIfDue(
            MetadataView view, boolean known, @Nullable CompletableFuture<NodeIdentity> asked)
            throws IOException {
        CaCertificate signer = known ? view.trust().signer() : null;
        boolean outdated = signer != null && !signer.sha256().equals(used().issuerSha256());
        Instant now = SecurityView.instant(parts.groupZero().nowMicros());
        // a certificate that is not valid yet was issued by a clock that has been corrected since
        boolean due = outdated || !used().isValidAt(now) || !now.isBefore(renewAt());
        if (asked == null && (!due || System.nanoTime() - quietUntilNanos < 0)) {
            return;
        }
        NodeIdentity next = next(view, known);
        adopt(next);
        LOG.info("Certificate renewed: {}", next);
        if (asked != null) {
            asked.complete(next);
        }
    }

    /// Obtains a new certificate: from this node's own authority if it has the key, otherwise from
    /// another node.
    private NodeIdentity next(MetadataView view, boolean known) throws IOException {
        NodeIdentity now = used();

        if (!known) {
            // after a long downtime, this node has only its files until group 0 confirms the view
            NodeIdentity own = parts.renewedAlone(now);
            return own == null ? parts.peers().renewal(view, now, now.keys()) : own;
        }
        return parts.certified(view, now.keys());
    }

    /// Adopts the roots that group 0 trusts. If they exclude the authority of this node's own
    /// certificate, that certificate must be renewed first.
    private void trust(MetadataView view) throws IOException {
        List<X509Certificate> roots = CertificateIssuer.roots(view);
        if (roots.isEmpty() || roots.equals(used().roots())) {
            return;
        }
        try {
            adopt(used().with(used().chain(), roots));
            LOG.info("Trusted authorities: {}", view.trust().trusted());
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "the authority of the current certificate is no longer trusted", e);
        }
    }

    /// Saves the identity before using it: after a crash, the node must still have the certificate
    /// that it has shown.
    private void adopt(NodeIdentity next) throws IOException {
        next.save(parts.directory());
        parts.identity().replace(next);
    }

    /// Proposes what only the leader of group 0 proposes: the first authority, arrivals, and
    /// expired tokens.
    private void leaderTasks(MetadataView view) throws IOException {
        if (view.trust().issuer() == null) {
            propose(new CaTrustChange.Establish(CaCertificate.of(ClusterCa.der(used().issuer()))));
        }
        int left = PROPOSALS_MAX;
        for (JoinTokenState token : view.tokens().tokens()) {
            JoinTokenState.Presenter presenter = token.presenter();
            if (presenter != null && left > 0 && parts.groupZero().linked(presenter.node())) {
                MetadataEntry arrival = JoinTokenPolicy.arrival(view, presenter.node());
                left -= arrival == null ? 0 : 1;
                propose(arrival);
            }
        }
        // this node's estimate of log time decides only what to propose; the log time of the entry
        // decides whether the token has expired
        for (MetadataEntry entry : JoinTokenPolicy.overdue(view, parts.groupZero().nowMicros())) {
            if (left-- > 0) {
                propose(entry);
            }
        }
    }

    private void propose(@Nullable MetadataEntry entry) {
        if (entry == null) {
            return;
        }
        Outcome outcome = parts.groupZero().propose(entry);
        if (!(outcome instanceof Outcome.Applied(_, var position, _, _, _))) {
            LOG.debug("{} was not applied: {}", entry, outcome);
            return;
        }
        parts.groupZero().await(position.index(), LOOK);
    }

    private static String hex(Bytes hash) {
        return HexFormat.of().formatHex(hash.toByteArray(), 0, 8);
    }
}
