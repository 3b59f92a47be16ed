package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.doctor.Examination;
import dev.quorate.internal.admin.doctor.Examination.ClockOffset;
import dev.quorate.internal.admin.doctor.Examination.PortResult;
import dev.quorate.internal.admin.doctor.Examiner;
import dev.quorate.internal.admin.events.EventRecorder;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.transport.LinkStats;
import dev.quorate.node.ClusterView;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.Quorate;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Examines a running node and its paths to the others, for `quorate doctor`. Thread-safe.
public final class DoctorService implements HttpService, EventRecorder.LinkDiagnosis {
    private static final int CLOCK_READS = 5;
    private static final Duration CLOCK_TIME = Duration.ofSeconds(1);

    private final Quorate node;
    private final AdminPeers peers;
    private final Examiner examiner;
    private final ClockAndPort operation = new ClockAndPort();
    private final AtomicReference<@Nullable CompletableFuture<Examination>> running =
            new AtomicReference<>();

    private volatile List<KnownPeer> firstPeers = List.of();

    record Reading(long wallMicros, int snapshotPort) {}

    public DoctorService(Quorate node, AdminPeers peers, Examiner examiner) {
        this.node = node;
        this.peers = peers;
        this.examiner = examiner;
    }

    /// Begins to answer the other nodes.
    public void start() {
        firstPeers =
                MembershipFile.load(new NodeDirectory(node.config().directory()).catalog()).peers();
        node.queries().replace(operation);
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.DOCTOR.serve(rules, this::examine);
    }

    /// Concurrent requests share one examination.
    private Examination examine() {
        CompletableFuture<Examination> own = new CompletableFuture<>();
        CompletableFuture<Examination> other = running.compareAndExchange(null, own);
        if (other != null) {
            return other.join();
        }
        try {
            own.complete(examiner.examine(node.view().self().toString(), links(), this::target));
        } catch (RuntimeException | Error failure) {
            own.completeExceptionally(failure);
        } finally {
            running.set(null);
        }
        return own.join();
    }

    /// A node that has never reached a majority has no metadata, and needs the check most.
    @Override
    public List<NodeStatus.Link> links() {
        ClusterView view = node.view();
        if (!view.nodes().isEmpty()) {
            return view.nodes().stream()
                    .filter(one ->
                            !one.id().equals(view.self()) && !one.state().equals("decommissioned"))
                    .map(one -> new NodeStatus.Link(one.id(), one.links(), one.linkUp()))
                    .toList();
        }
        List<NodeId> up =
                node.internal().links().stream()
                        .filter(LinkStats::up)
                        .map(LinkStats::peer)
                        .toList();
        return firstPeers.stream()
                .filter(peer -> !peer.id().equals(view.self()))
                .map(peer ->
                        new NodeStatus.Link(peer.id(), peer.linksAddress(), up.contains(peer.id())))
                .toList();
    }

    private Examiner.Target target(NodeStatus.Link link) {
        ClockOffset clock = null;
        int snapshotPort = 0;
        long endNanos = System.nanoTime() + CLOCK_TIME.toNanos();
        for (int i = 0; link.up() && i < CLOCK_READS && System.nanoTime() - endNanos < 0; i++) {
            long before = Examiner.wallMicros();
            Reading reading = peers.callEach(List.of(link.peer()), operation, 0L).get(link.peer());
            if (reading == null) {
                break;
            }
            clock =
                    ClockOffset.of(before, reading.wallMicros(), Examiner.wallMicros())
                            .orBetter(clock);
            snapshotPort = reading.snapshotPort();
        }
        return new Examiner.Target(
                link.peer().toString(),
                link.address(),
                snapshotPort,
                tcpAddresses(link),
                link.up(),
                clock);
    }

    @Override
    public @Nullable String blockedUdp(NodeStatus.Link link) {
        if (!examiner.probes().usesUdp()) {
            return null;
        }
        PortResult udp = examiner.probes().reach(link.address());
        String tcp = udp.answers() ? "" : examiner.probes().firstAccepting(tcpAddresses(link));
        // a peer that has started meanwhile answers the second probe
        return tcp.isEmpty() || examiner.probes().reach(link.address()).answers()
                ? null
                : "UDP from %s to %s at %s is blocked (%s), although TCP to %s works, unless that process hangs or waits to join. Allow UDP in the firewalls, or set links.transport = \"tcp\" on all nodes."
                        .formatted(
                                node.view().self(),
                                link.peer(),
                                link.address(),
                                udp.failure(),
                                tcp);
    }

    /// The ports for enrolment, operators and clients. Only those on the host of the links count:
    /// an address such as 127.0.0.1 would name this machine.
    private List<String> tcpAddresses(NodeStatus.Link link) {
        String host = link.address().substring(0, link.address().lastIndexOf(':') + 1);
        return Stream.concat(Stream.of(link.address()), announced(link.peer()))
                .map(address -> address.replaceFirst("^https?://", ""))
                .filter(address -> address.startsWith(host))
                .distinct()
                .toList();
    }

    private Stream<String> announced(NodeId peer) {
        return node.metadata().view().topology().nodes().stream()
                .filter(info -> info.id().equals(peer))
                .flatMap(info ->
                        Stream.of(
                                info.addresses().getOrDefault("admin", ""), info.clientAddress()));
    }

    private final class ClockAndPort implements NodeOperation<Long, Reading> {
        @Override
        public String name() {
            return "quorate.admin.doctor";
        }

        @Override
        public Codec<Long> requests() {
            return Formats.LONG;
        }

        @Override
        public Codec<Reading> results() {
            return Formats.of(
                    (out, one) -> out.i64(one.wallMicros()).i32(one.snapshotPort()),
                    in -> new Reading(in.i64(), in.i32()));
        }

        @Override
        public Reading run(Long request, Budget budget) {
            return new Reading(Examiner.wallMicros(), node.internal().snapshotPort());
        }
    }
}
