package dev.quorate.internal.admin.doctor;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.quorate.internal.admin.doctor.Examination.ClockOffset;
import dev.quorate.internal.admin.doctor.Examination.DiskResult;
import dev.quorate.internal.admin.doctor.Examination.PeerPath;
import dev.quorate.internal.admin.doctor.Examination.PortResult;
import dev.quorate.internal.admin.doctor.Examination.SystemLimits;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.config.Settings;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Measures one machine and its paths to the other nodes, all at the same time. Thread-safe.
public final class Examiner {
    /// What the links request for each buffer of a UDP socket.
    static final int SOCKET_BUFFER_BYTES = 4 << 20;

    private final QuorateConfig config;
    private final PathProbes probes;
    private final DiskProbe disk;

    /// Another node.
    ///
    /// @param links the address of its links
    /// @param snapshotPort 0 if it is not known
    /// @param tcpAddresses where it may accept TCP connections
    /// @param linkUp null if this node does not run
    /// @param clock null if it is not known
    public record Target(
            String name,
            String links,
            int snapshotPort,
            List<String> tcpAddresses,
            @Nullable Boolean linkUp,
            @Nullable ClockOffset clock) {}

    /// @param listen the address of this node's links
    public Examiner(QuorateConfig config, InetSocketAddress listen) {
        this.config = config;
        probes = new PathProbes(config.links(), listen);
        disk = new DiskProbe(config.directory());
    }

    public PathProbes probes() {
        return probes;
    }

    /// Measures; blocks for a few seconds.
    ///
    /// @param target finds out about a peer; may block
    public <P> Examination examine(String self, List<P> peers, Function<P, Target> target) {
        CompletableFuture<DiskResult> writes = disk.start();
        List<PeerPath> paths = inParallel(peers, peer -> path(target.apply(peer)));
        return new Examination(
                self,
                config.links().transport(),
                config.links().udpPayloadBytes(),
                Settings.parseDuration(config.text(SettingKey.RAFT_ELECTION_TIMEOUT)).toMillis(),
                config.doors().redisClientsMax(),
                writes.join(),
                limits(),
                paths);
    }

    private PeerPath path(Target peer) {
        CompletableFuture<PortResult> snapshots =
                peer.snapshotPort() == 0
                        ? null
                        : start(() ->
                                probes.reach(
                                        PathProbes.withPort(peer.links(), peer.snapshotPort())));
        PortResult links = probes.measure(peer.links());
        String tcp =
                links.answers() || !probes.usesUdp()
                        ? ""
                        : probes.firstAccepting(peer.tcpAddresses());
        return new PeerPath(
                peer.name(),
                links,
                snapshots == null ? null : snapshots.join(),
                tcp,
                peer.linkUp(),
                peer.clock());
    }

    private static SystemLimits limits() {
        int receive = -1;
        int send = -1;
        try (DatagramChannel socket = DatagramChannel.open()) {
            receive =
                    socket.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                            .getOption(StandardSocketOptions.SO_RCVBUF);
            send =
                    socket.setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BUFFER_BYTES)
                            .getOption(StandardSocketOptions.SO_SNDBUF);
        } catch (IOException _) {
            // reported as not known
        }
        return ManagementFactory.getOperatingSystemMXBean()
                        instanceof UnixOperatingSystemMXBean unix
                ? new SystemLimits(
                        unix.getOpenFileDescriptorCount(),
                        unix.getMaxFileDescriptorCount(),
                        receive,
                        send)
                : new SystemLimits(-1, -1, receive, send);
    }

    /// The wall clock, in microseconds since the Unix epoch.
    public static long wallMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    /// Applies a blocking function to all items at the same time; the results keep their order.
    public static <T, R> List<R> inParallel(List<T> items, Function<T, R> function) {
        List<CompletableFuture<R>> running =
                items.stream().map(item -> start(() -> function.apply(item))).toList();
        return running.stream().map(CompletableFuture::join).toList();
    }

    private static <R> CompletableFuture<R> start(Supplier<R> task) {
        return CompletableFuture.supplyAsync(task, Thread::startVirtualThread);
    }
}
