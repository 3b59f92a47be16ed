package dev.quorate.app.doctor;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.doctor.ProbeResponder.Greeting;
import dev.quorate.internal.admin.doctor.Diagnosis;
import dev.quorate.internal.admin.doctor.DoctorRules;
import dev.quorate.internal.admin.doctor.Examination;
import dev.quorate.internal.admin.doctor.Examiner;
import dev.quorate.internal.admin.doctor.PathProbes;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run of `quorate doctor` on a machine whose node does not run. It answers on the node's
/// ports, waits for the other machines, measures, and exchanges the results with their runs.
public final class OfflineDoctor {
    /// The default of `links.bulk-port` is this far above the port of the links.
    private static final int SNAPSHOT_DISTANCE = 10_000;

    private static final int PORT_MAX = 65_535;
    private static final Duration POLL = Duration.ofMillis(200);

    /// Longer than another run needs to find this one and to measure.
    private static final Duration MEASURING = Duration.ofSeconds(15);

    private final QuorateConfig config;
    private final String self;
    private final List<PlannedPeer> peers;
    private final InetSocketAddress listen;
    private final Examiner examiner;
    private final Map<String, Examination> received = new ConcurrentHashMap<>();

    /// Another machine.
    ///
    /// @param name such as `n2`, or its address
    /// @param links `host:port` of its links
    public record PlannedPeer(String name, String links) {}

    /// @param greeting null unless a run of the doctor answers over TCP
    private record Found(PlannedPeer peer, boolean answers, @Nullable Greeting greeting) {
        String name() {
            return greeting == null ? peer.name() : greeting.name();
        }
    }

    /// @throws CommandFailure if the host of `links.listen` is unknown
    public OfflineDoctor(QuorateConfig config, String self, List<PlannedPeer> peers) {
        this.config = config;
        this.self = self;
        this.peers = List.copyOf(peers);
        try {
            listen =
                    config.links().listen().isEmpty()
                            ? new InetSocketAddress(0)
                            : PathProbes.resolve(config.links().listen());
        } catch (UnknownHostException unknown) {
            throw new CommandFailure(
                    "This machine cannot resolve its own address "
                            + config.links().listen()
                            + ": correct it, or the DNS entry.",
                    unknown);
        }
        examiner = new Examiner(config, listen);
    }

    /// Runs the checks.
    ///
    /// @param wait how much later the other runs may start
    /// @param progress receives a sentence before each wait
    /// @throws CommandFailure if a port of the node cannot be opened
    public Diagnosis run(Duration wait, Consumer<String> progress) throws IOException {
        try (ProbeResponder responder = new ProbeResponder(self, this::receive)) {
            if (!peers.isEmpty()) {
                open(responder);
                progress.accept(
                        "Waiting up to %d s for `quorate doctor` or a node on the other machines."
                                .formatted(wait.toSeconds()));
            }
            long untilNanos = System.nanoTime() + wait.toNanos();
            List<Found> found = Examiner.inParallel(peers, peer -> find(peer, untilNanos));
            Examination own = examiner.examine(self, found, this::target);
            SortedMap<String, String> missing = new TreeMap<>();
            List<Examination> all = new ArrayList<>(List.of(own));
            var _ = Examiner.inParallel(found, peer -> exchange(peer, own, wait));
            for (Found peer : found) {
                Examination theirs = received.get(peer.name());
                if (theirs != null) {
                    all.add(theirs);
                } else if (peer.answers()) {
                    missing.put(
                            peer.name(),
                            "it has sent no results, because its node runs or TCP to the port of"
                                    + " the links is blocked");
                }
            }
            all.sort(Comparator.comparing(Examination::node));
            return DoctorRules.of(all, missing);
        }
    }

    private void receive(Examination theirs) {
        // what is not from a peer is never shown, and must not fill the memory
        if (received.size() < 2 * peers.size()) {
            received.putIfAbsent(theirs.node(), theirs);
        }
    }

    /// The snapshot port comes first: a peer that has found the links probes both at once.
    private void open(ProbeResponder responder) {
        InetSocketAddress address =
                new InetSocketAddress(listen.getAddress(), snapshotPort(listen));
        boolean usesUdp = examiner.probes().usesUdp();
        try {
            int snapshotPort =
                    usesUdp ? responder.serveUdp(address) : responder.serveTcp(address, 0);
            address = listen;
            responder.serveTcp(listen, snapshotPort);
            if (usesUdp) {
                responder.serveUdp(listen);
            }
        } catch (IOException failure) {
            throw new CommandFailure(
                    "Cannot listen on %s:%d: %s. The address must be one of this machine, and free. For a node that runs, use `quorate doctor` with only --dir or --admin."
                            .formatted(
                                    address.getHostString(),
                                    address.getPort(),
                                    failure.getMessage()),
                    failure);
        }
    }

    /// The port that a node with this machine's settings would use; 0 for a random one.
    private int snapshotPort(InetSocketAddress links) {
        if (!config.text(SettingKey.LINKS_BULK_PORT).equals("auto")) {
            return config.links().bulkPort();
        }
        int port = links.getPort() + SNAPSHOT_DISTANCE;
        return port > PORT_MAX || links.getAddress().isLoopbackAddress() ? 0 : port;
    }

    private Found find(PlannedPeer peer, long untilNanos) {
        while (true) {
            Greeting greeting = greet(peer);
            if (greeting != null) {
                return new Found(peer, true, greeting);
            }
            if (examiner.probes().reach(peer.links()).answers()) {
                return new Found(peer, true, greet(peer)); // it may have started just now
            }
            if (System.nanoTime() - untilNanos >= 0) {
                return new Found(peer, false, null);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private @Nullable Greeting greet(PlannedPeer peer) {
        try (Socket socket = examiner.probes().connect(peer.links())) {
            return ProbeResponder.greet(socket);
        } catch (IOException _) {
            return null;
        }
    }

    private Examiner.Target target(Found found) {
        Greeting greeting = found.greeting();
        String links = found.peer().links();
        return new Examiner.Target(
                found.name(),
                links,
                greeting == null ? assumedSnapshotPort(links) : greeting.snapshotPort(),
                List.of(links),
                null,
                greeting == null ? null : greeting.clock());
    }

    private int assumedSnapshotPort(String links) {
        try {
            return snapshotPort(PathProbes.resolve(links));
        } catch (UnknownHostException _) {
            return 0;
        }
    }

    /// Keeps this run's ports open until the peer has measured them: its results show that.
    private boolean exchange(Found found, Examination own, Duration wait) {
        if (found.greeting() != null) {
            try (Socket socket = examiner.probes().connect(found.peer().links())) {
                ProbeResponder.deliver(socket, own);
            } catch (IOException _) {
                return false; // that run has ended
            }
        }
        // the peer may still wait for a third machine
        Duration limit = found.greeting() == null ? MEASURING : MEASURING.plus(wait);
        return found.answers() && await(() -> received.containsKey(found.name()), limit);
    }

    private static boolean await(BooleanSupplier condition, Duration limit) {
        long untilNanos = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - untilNanos < 0) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        return condition.getAsBoolean();
    }
}
