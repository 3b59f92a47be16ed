package dev.quorate.internal.transport;

import dev.quorate.internal.core.BootHistory.Lineage;
import dev.quorate.internal.transport.failure.BindFailure;
import dev.quorate.internal.transport.link.SendQueue;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;

/// Settings of a node's links. Start from [#of]. Immutable.
public final class LinksOptions {
    /// Limit of the bytes queued on lane 0 per peer: the largest frame and many small ones.
    public static final int URGENT_BYTES_MAX = Links.FRAME_BYTES_MAX + (1 << 20);

    /// Longest build name, in bytes of UTF-8.
    static final int BUILD_BYTES_MAX = 64;

    /// With fewer processors, the threads of a node mostly wait for each other.
    private static final int PROCESSORS_FOR_TWO_LOOPS = 4;

    private final ClusterId cluster;
    private final NodeId self;
    private final long bootEpoch;
    private final String build;
    private final InetSocketAddress bind;
    private final Pins pins;
    private Timing timing = Timing.DEFAULT;
    private int udpPayloadBytes = 1200;
    private int queueBytesMax = 16 << 20;
    private BulkOptions bulk = BulkOptions.DEFAULT;
    private PeerDiscovery finding = PeerDiscovery.DEFAULT;
    private Lineage lineage = Lineage.UNKNOWN;
    private boolean oneLoop = Runtime.getRuntime().availableProcessors() < PROCESSORS_FOR_TWO_LOOPS;

    /// Timeouts and intervals of links.
    ///
    /// @param handshake time from the dial to the answer to hello, and from an accepted connection
    ///   to hello
    /// @param idle time without any packet after which a peer counts as dead
    /// @param keepalive interval of keepalives; less than half of `idle`
    /// @param redialMin pause after the first failed dial; doubles, with jitter, up to `redialMax`
    public record Timing(
            Duration handshake,
            Duration idle,
            Duration keepalive,
            Duration redialMin,
            Duration redialMax) {
        private static final Timing DEFAULT =
                new Timing(
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(1),
                        Duration.ofMillis(50),
                        Duration.ofSeconds(2));

        public Timing {
            require(handshake.toMillis() > 0, "the handshake timeout must be at least 1 ms");
            require(keepalive.toMillis() > 0, "the keepalive interval must be at least 1 ms");
            require(
                    keepalive.multipliedBy(2).compareTo(idle) < 0,
                    "the keepalive interval " + keepalive + " is not below half of " + idle);
            require(redialMin.toMillis() > 0, "the first redial pause must be at least 1 ms");
            require(redialMax.compareTo(redialMin) >= 0, "redialMax is below redialMin");
        }
    }

    private LinksOptions(
            ClusterId cluster,
            NodeId self,
            long bootEpoch,
            String build,
            InetSocketAddress bind,
            Pins pins) {
        require(bootEpoch > 0, "the boot epoch must be positive: " + bootEpoch);
        require(
                build.getBytes(StandardCharsets.UTF_8).length <= BUILD_BYTES_MAX,
                "the build name is longer than " + BUILD_BYTES_MAX + " bytes: " + build);
        this.cluster = cluster;
        this.self = self;
        this.bootEpoch = bootEpoch;
        this.build = build;
        this.bind = bind;
        this.pins = pins;
    }

    /// Default settings: packets of 1200 bytes, 5 s handshake, 5 s idle, 1 s keepalive, redial
    /// after 50 ms to 2 s, 16 MiB queued per peer.
    ///
    /// @param bootEpoch increases with each start of this node. Peers refuse a lower one, because
    ///   it comes from a node restored from an old copy, or from a second node with the same id
    /// @param build version of this node for display on peers, at most 64 bytes of UTF-8
    /// @param bind address to listen on; port 0 takes any free one
    public static LinksOptions of(
            ClusterId cluster,
            NodeId self,
            long bootEpoch,
            String build,
            InetSocketAddress bind,
            Pins pins) {
        return new LinksOptions(cluster, self, bootEpoch, build, bind, pins);
    }

    /// Copy with another packet size, in bytes of UDP payload, 1200 to 65000. Larger packets are
    /// more efficient, but the whole network path must support them.
    public LinksOptions withUdpPayloadBytes(int bytes) {
        require(
                bytes >= 1200 && bytes <= 65_000,
                "the UDP payload must be 1200 to 65000 bytes: " + bytes);
        return with(copy -> copy.udpPayloadBytes = bytes);
    }

    /// Copy with other timeouts.
    public LinksOptions withTimeouts(Duration handshake, Duration idle, Duration ping) {
        Timing other = new Timing(handshake, idle, ping, timing.redialMin, timing.redialMax);
        return with(copy -> copy.timing = other);
    }

    /// Copy with other pauses between dials.
    public LinksOptions withRedial(Duration min, Duration max) {
        Timing other = new Timing(timing.handshake, timing.idle, timing.keepalive, min, max);
        return with(copy -> copy.timing = other);
    }

    /// Copy with another limit of the bytes queued per peer.
    public LinksOptions withQueueBytesMax(int bytes) {
        require(
                bytes > Links.FRAME_BYTES_MAX + SendQueue.ENTRY_BYTES,
                "the queue limit of " + bytes + " is below the largest frame");
        return with(copy -> copy.queueBytesMax = bytes);
    }

    /// Copy with other settings of bulk transfers.
    public LinksOptions withBulk(BulkOptions options) {
        return with(copy -> copy.bulk = options);
    }

    /// Copy with other settings of peer discovery.
    public LinksOptions withFinding(PeerDiscovery other) {
        return with(copy -> copy.finding = other);
    }

    /// Copy with the earlier boots of the node.
    public LinksOptions withLineage(Lineage other) {
        return with(copy -> copy.lineage = other);
    }

    /// Copy with one event loop for all links, or with one for each direction. By default it
    /// depends on the number of processors.
    public LinksOptions withOneLoop(boolean one) {
        return with(copy -> copy.oneLoop = one);
    }

    /// Returns a changed copy.
    private LinksOptions with(Consumer<LinksOptions> change) {
        LinksOptions copy = new LinksOptions(cluster, self, bootEpoch, build, bind, pins);
        copy.timing = timing;
        copy.udpPayloadBytes = udpPayloadBytes;
        copy.queueBytesMax = queueBytesMax;
        copy.bulk = bulk;
        copy.finding = finding;
        copy.lineage = lineage;
        copy.oneLoop = oneLoop;
        change.accept(copy);
        return copy;
    }

    public ClusterId cluster() {
        return cluster;
    }

    public NodeId self() {
        return self;
    }

    public long bootEpoch() {
        return bootEpoch;
    }

    public String build() {
        return build;
    }

    public InetSocketAddress bind() {
        return bind;
    }

    public Pins pins() {
        return pins;
    }

    /// Timeouts and intervals.
    public Timing timing() {
        return timing;
    }

    /// Largest UDP payload to send.
    public int udpPayloadBytes() {
        return udpPayloadBytes;
    }

    /// Limit of the bytes queued per peer; lane 0 has a separate limit.
    public int queueBytesMax() {
        return queueBytesMax;
    }

    /// Settings of bulk transfers.
    public BulkOptions bulk() {
        return bulk;
    }

    /// Settings of peer discovery.
    public PeerDiscovery finding() {
        return finding;
    }

    /// Earlier boots of the node: peers refuse it if it has lost data of one of them.
    public Lineage lineage() {
        return lineage;
    }

    /// Whether all links use the same event loop.
    boolean oneLoop() {
        return oneLoop;
    }

    /// Address for bulk transfers.
    public InetSocketAddress bulkBind() {
        return new InetSocketAddress(bind.getAddress(), bulk.port());
    }

    /// Verifies that these options match the identity.
    ///
    /// @throws IllegalArgumentException if they do not; the message gives the reason
    /// @throws java.io.UncheckedIOException if the listening host could not be resolved
    void requireFitting(NodeIdentity identity) {
        NodeName name = new NodeName(cluster, self);
        require(
                identity.name().equals(name),
                "the certificate is for "
                        + identity.name().uri()
                        + ", but this node is "
                        + name.uri());
        BindFailure.requireResolved("links", bind);
    }

    private static void require(boolean condition, String sentence) {
        if (!condition) {
            throw new IllegalArgumentException(sentence);
        }
    }
}
