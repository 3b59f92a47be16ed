package dev.quorate.internal.transport.enrolment;

import static dev.quorate.internal.transport.TestCluster.DAY;
import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.N3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentRefused;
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
import dev.quorate.internal.transport.NodeName;
import dev.quorate.internal.transport.TestCluster;
import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Enrolment over sockets, with a server that accepts one token.
class EnrolmentTest {
    private static final Announcement ANNOUNCEMENT =
            new Announcement(
                    "127.0.0.1:9",
                    "",
                    new TreeMap<>(),
                    new TreeMap<>(java.util.Map.of("zone", "a")),
                    1,
                    1);

    @TempDir Path directory;

    private final TestCluster cluster = new TestCluster();
    private final List<EnrolmentRequest> requests = new CopyOnWriteArrayList<>();
    private final List<@Nullable NodeId> callers = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable Bytes> holder = new AtomicReference<>();
    private final LiveIdentity serverIdentity = new LiveIdentity(cluster.identity(N1));
    private final EnrolmentServer server = open(serverIdentity, cluster.ca);
    private final JoinToken token = token(cluster.ca, server);

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void nodeJoinsWithAToken() throws IOException {
        // when
        Enrolment.Joined joined =
                Enrolment.join(JoinToken.parse(token.text()), directory, ANNOUNCEMENT);

        // then it has an identity, also on disk, and the list of its peers
        assertThat(joined.identity().name()).isEqualTo(new NodeName(cluster.id, N2));
        assertThat(joined.identity().roots()).containsExactly(cluster.ca.root());
        assertThat(joined.peers()).extracting(Peer::id).containsExactly(N1);
        assertThat(NodeIdentity.load(directory).chain()).isEqualTo(joined.identity().chain());
        Path key = directory.resolve("tls/node.key");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
        assertThat(((Present) requests.getFirst()).announcement()).isEqualTo(ANNOUNCEMENT);
    }

    @Test
    void repeatedJoinReturnsTheSameCertificate() throws IOException {
        Enrolment.Joined first = Enrolment.join(token, directory, ANNOUNCEMENT);
        // as if the reply was lost: only the key was written
        Files.delete(directory.resolve("tls/node.pem"));
        Enrolment.Joined again = Enrolment.join(token, directory, ANNOUNCEMENT);
        assertThat(again.identity().chain()).isEqualTo(first.identity().chain());
        assertThat(requests).hasSize(2);
    }

    @Test
    void tokenIsAcceptedFromOneNodeOnly() throws Exception {
        List<Future<NodeIdentity>> joins = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 100; i++) {
                KeyPair keys = NodeIdentity.newKeyPair();
                joins.add(
                        threads.submit(() -> Enrolment.join(token, keys, ANNOUNCEMENT).identity()));
            }
        }
        List<Throwable> failures =
                joins.stream()
                        .filter(one -> one.state() == Future.State.FAILED)
                        .map(Future::exceptionNow)
                        .toList();
        assertThat(failures)
                .hasSize(99)
                .allSatisfy(failure ->
                        assertThat(failure)
                                .isInstanceOf(EnrolmentRefused.class)
                                .hasMessage("held by another key"));
    }

    @Test
    void aRefusalIsReportedAlthoughALaterAddressIsDown() throws IOException {
        String down;
        try (EnrolmentServer closed = open(serverIdentity, cluster.ca)) {
            down = at(closed);
        }
        JoinToken both =
                JoinToken.create(
                        cluster.id,
                        Instant.now().plusSeconds(60),
                        List.of(cluster.ca.rootSha256()),
                        List.of(at(server), down));
        Enrolment.join(both, directory, ANNOUNCEMENT);

        assertThatThrownBy(() -> Enrolment.join(both, NodeIdentity.newKeyPair(), ANNOUNCEMENT))
                .hasMessage("held by another key");
    }

    @Test
    void joiningNodeSendsNothingToAServerOfAnotherAuthority() {
        // given a server of another authority with the same cluster id
        ClusterCa other = ClusterCa.create(cluster.id);
        LiveIdentity otherIdentity = new LiveIdentity(other.newIdentity(N1, DAY));
        try (EnrolmentServer otherServer = open(otherIdentity, other)) {
            JoinToken otherToken = token(cluster.ca, otherServer);
            assertThatThrownBy(() ->
                            Enrolment.join(otherToken, NodeIdentity.newKeyPair(), ANNOUNCEMENT))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("does not match the join token");
            assertThat(requests).isEmpty();
        }
    }

    @Test
    void joiningNodeVerifiesTheChainOfTheServer() {
        // given a server whose chain contains the right root but was not issued by it
        ClusterCa other = ClusterCa.create(cluster.id);
        NodeIdentity forged = other.newIdentity(N1, DAY);
        NodeIdentity claims =
                NodeIdentity.of(
                        forged.key(),
                        List.of(forged.chain().getFirst(), other.root(), cluster.ca.root()),
                        List.of(cluster.ca.root()));
        try (EnrolmentServer otherServer = open(new LiveIdentity(claims), other)) {
            JoinToken otherToken = token(cluster.ca, otherServer);
            assertThatThrownBy(() ->
                            Enrolment.join(otherToken, NodeIdentity.newKeyPair(), ANNOUNCEMENT))
                    .isInstanceOf(IOException.class);
            assertThat(requests).isEmpty();
        }
    }

    @Test
    void expiredCertificateIsRenewed() throws IOException {
        KeyPair keys = NodeIdentity.newKeyPair();
        NodeIdentity expired = cluster.ca.newIdentity(N3, keys, Duration.ofMinutes(-1));
        cluster.pins.put(N3, expired.spkiSha256());
        NodeIdentity next = Enrolment.renew(expired, cluster.pins::get, N1, at(server));
        assertThat(next.notAfter()).isAfter(Instant.now());
        assertThat(next.spkiSha256()).isEqualTo(expired.spkiSha256());
        assertThat(callers.getFirst()).isNull();
    }

    @Test
    void renewalIsNotSentToAnotherNode() {
        assertThatThrownBy(() ->
                        Enrolment.renew(cluster.identity(N3), cluster.pins::get, N2, at(server)))
                .isInstanceOf(IOException.class);
        assertThat(requests).isEmpty();
    }

    @Test
    void authorityKeyIsSentOnlyToAuthenticatedNodes() throws IOException {
        NodeIdentity three = cluster.identity(N3);
        Bytes root = cluster.ca.rootSha256();
        ClusterCa copy = Enrolment.fetchIssuer(three, cluster.pins::get, N1, at(server), root);
        assertThat(copy.rootSha256()).isEqualTo(root);
        assertThat(callers).containsExactly(N3);

        cluster.pins.remove(N3);
        assertThatThrownBy(() ->
                        Enrolment.fetchIssuer(
                                three,
                                node -> node.equals(N1) ? cluster.pins.get(N1) : null,
                                N1,
                                at(server),
                                root))
                .isInstanceOf(IOException.class);
        assertThat(callers).hasSize(1);
    }

    @Test
    void silentConnectionsDoNotBlockOthers() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 50; i++) {
                silent.add(new Socket(server.address().getAddress(), server.address().getPort()));
            }
            assertThat(Enrolment.join(token, directory, ANNOUNCEMENT).identity()).isNotNull();
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void replacedIdentityIsUsedForNewConnections() throws IOException {
        ClusterCa next = ClusterCa.create(cluster.id);
        NodeIdentity now = serverIdentity.now();
        serverIdentity.replace(
                now.with(
                        List.of(next.issue(N1, now.request().key(), DAY)),
                        List.of(cluster.ca.root(), next.root())));
        JoinToken renewed = token(next, server);
        assertThat(Enrolment.join(renewed, directory, ANNOUNCEMENT).identity()).isNotNull();
        assertThat(requests).hasSize(1);
    }

    @Test
    void oldTokenIsValidUntilTheOldAuthorityIsRemoved() throws IOException {
        ClusterCa next = ClusterCa.create(cluster.id);
        NodeIdentity now = serverIdentity.now();
        serverIdentity.replace(
                now.with(
                        List.of(
                                next.issue(N1, now.request().key(), DAY),
                                cluster.ca.crossSign(next.root())),
                        List.of(cluster.ca.root(), next.root())));
        assertThat(Enrolment.join(token, directory, ANNOUNCEMENT).identity()).isNotNull();

        serverIdentity.replace(
                serverIdentity.now().with(serverIdentity.now().chain(), List.of(next.root())));
        assertThatThrownBy(() -> Enrolment.join(token, directory, ANNOUNCEMENT))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the authority has changed");
    }

    @Test
    void authorityKeyIsReadableOnlyByItsOwner() throws IOException {
        IssuerStore store = IssuerStore.open(directory, cluster.id);
        store.keep(cluster.ca);
        Bytes root = cluster.ca.rootSha256();
        Path key =
                directory
                        .resolve("tls/issuers")
                        .resolve(Certificates.brief(root))
                        .resolve("ca.key");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
        IssuerStore again = IssuerStore.open(directory, cluster.id);
        assertThat(again.find(root)).isNotNull();
        again.discard(root);
        assertThat(Files.exists(key)).isFalse();
        assertThat(IssuerStore.open(directory, cluster.id).find(root)).isNull();
        assertThat(cluster.ca.toString()).doesNotContainIgnoringCase("key");
    }

    private EnrolmentServer open(LiveIdentity identity, ClusterCa authority) {
        return EnrolmentServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                identity,
                cluster.pins::get,
                (caller, request) -> answer(caller, request, authority));
    }

    private EnrolmentReply answer(
            @Nullable NodeId caller, EnrolmentRequest request, ClusterCa authority) {
        requests.add(request);
        callers.add(caller);
        return switch (request) {
            case Present present -> {
                Bytes key = present.request().spkiSha256();
                boolean held = !holder.compareAndSet(null, key) && !key.equals(holder.get());
                yield held
                        ? new Refusal(Retry.LATER, "held by another key")
                        : issued(N2, present.request(), authority);
            }
            case Renew renew -> issued(renew.node(), renew.request(), authority);
            case FetchIssuer _ ->
                    caller == null
                            ? new Refusal(Retry.NEVER, "unknown client")
                            : new Issuer(authority);
        };
    }

    private Issued issued(NodeId node, CertificateRequest request, ClusterCa authority) {
        Instant from = Instant.parse("2026-01-01T00:00:00Z");
        return new Issued(
                node,
                List.of(authority.issue(node, request.key(), from, Duration.ofDays(36_500))),
                List.of(authority.root()),
                List.of(new Peer(N1, cluster.pins.get(N1), "127.0.0.1:1", at(server))));
    }

    private JoinToken token(ClusterCa authority, EnrolmentServer at) {
        return JoinToken.create(
                cluster.id,
                Instant.now().plusSeconds(60),
                List.of(authority.rootSha256()),
                List.of(at(at)));
    }

    private static String at(EnrolmentServer server) {
        return "127.0.0.1:" + server.address().getPort();
    }

    @Test
    void tokenOfAnotherClusterIsRefused() {
        JoinToken elsewhere =
                JoinToken.create(
                        new ClusterId(7, 7),
                        Instant.now().plusSeconds(60),
                        List.of(cluster.ca.rootSha256()),
                        List.of(at(server)));
        assertThatThrownBy(() -> Enrolment.join(elsewhere, directory, ANNOUNCEMENT))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not to the token's");
    }
}
