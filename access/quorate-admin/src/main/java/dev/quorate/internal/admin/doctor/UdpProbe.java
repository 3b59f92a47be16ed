package dev.quorate.internal.admin.doctor;

import dev.quorate.internal.admin.doctor.Examination.PortResult;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// Measures the way to one UDP port with [ProbePacket]s that must not be fragmented. A size counts
/// only if it was answered, so the path MTU is also found where ICMP is filtered (as in RFC 8899).
final class UdpProbe {
    /// The payload that QUIC needs on every path.
    static final int QUIC_BYTES = 1_200;

    /// Fills a jumbo frame of 9,000 bytes over IPv4.
    private static final int JUMBO_BYTES = 8_972;

    private static final int ATTEMPTS = 3;
    private static final int PINGS = 20;
    private static final long PATIENT_NANOS = Duration.ofMillis(500).toNanos();
    private static final long SLACK_NANOS = Duration.ofMillis(100).toNanos();
    private static final long PINGS_NANOS = Duration.ofSeconds(1).toNanos();

    /// The search for the largest size ends then, so that another node can forward the result in
    /// time.
    private static final long TOTAL_NANOS = Duration.ofSeconds(4).toNanos();

    private record Sent(int bytes, long atNanos) {}

    private final DatagramSocket socket;
    private final long begunNanos = System.nanoTime();
    private final Map<Long, Sent> unanswered = new HashMap<>();
    private final List<Long> roundTripsNanos = new ArrayList<>();
    private int largest;
    private String failure = "no reply";

    private UdpProbe(DatagramSocket socket) {
        this.socket = socket;
    }

    /// Probes a port; blocks for a few seconds at most.
    ///
    /// @param from the local address; null for any
    /// @param payloadBytes a size to try besides those of the search; 0 to ask only whether the
    ///   port answers
    static PortResult run(
            String name, @Nullable InetSocketAddress from, InetSocketAddress to, int payloadBytes)
            throws IOException {
        try (DatagramChannel channel =
                DatagramChannel.open(
                        to.getAddress() instanceof Inet4Address
                                ? StandardProtocolFamily.INET
                                : StandardProtocolFamily.INET6)) {
            boolean isWhole =
                    channel.supportedOptions().contains(ExtendedSocketOptions.IP_DONTFRAGMENT);
            if (isWhole) {
                channel.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, true);
            }
            UdpProbe probe = new UdpProbe(channel.bind(from).connect(to).socket());
            if (!probe.arrives(ProbePacket.BYTES_MIN, QUIC_BYTES)) {
                return PortResult.failed(name, probe.failure);
            }
            if (payloadBytes == 0) {
                return new PortResult(name, "", probe.medianNanos() / 1_000, 1, 0, -1);
            }
            return probe.measure(name, isWhole ? payloadBytes : 0);
        }
    }

    private PortResult measure(String name, int payloadBytes) {
        boolean carriesQuic = largest >= QUIC_BYTES || arrives(QUIC_BYTES);
        unanswered.clear();
        long waitNanos = SLACK_NANOS + 2 * medianNanos();
        long endNanos = System.nanoTime() + PINGS_NANOS;
        int sent = 0;
        for (; sent < PINGS && System.nanoTime() - endNanos < 0; sent++) {
            exchange(waitNanos, carriesQuic ? QUIC_BYTES : ProbePacket.BYTES_MIN);
        }
        receive(PATIENT_NANOS, List.copyOf(unanswered.keySet())); // late is not lost
        int lost = unanswered.size();
        long medianNanos = medianNanos();
        if (payloadBytes > 0) {
            int tooLarge =
                    !carriesQuic
                            ? QUIC_BYTES
                            : largest >= payloadBytes || arrives(payloadBytes)
                                    ? JUMBO_BYTES + 1
                                    : payloadBytes;
            search(tooLarge, SLACK_NANOS + 2 * medianNanos);
        }
        return new PortResult(
                name, "", medianNanos / 1_000, sent, lost, payloadBytes > 0 ? largest : -1);
    }

    /// Narrows the range between the largest answered size and a larger one to a quarter in each
    /// round. Each size is sent twice, so that one lost packet does not lower the result.
    private void search(int tooLarge, long waitNanos) {
        long endNanos = begunNanos + TOTAL_NANOS;
        int above = tooLarge;
        while (above - largest > 1 && System.nanoTime() - endNanos < 0) {
            int low = largest;
            int range = above - low;
            int[] sizes =
                    IntStream.of(1, 2, 3, 1, 2, 3)
                            .map(i -> low + Math.max(1, range * i / 4))
                            .toArray();
            exchange(waitNanos, sizes);
            above = IntStream.of(sizes).filter(size -> size > largest).min().orElse(above);
        }
    }

    /// Whether a probe of the first size, or a larger one, is answered in a few attempts.
    private boolean arrives(int... sizes) {
        for (int attempt = 0; attempt < ATTEMPTS && largest < sizes[0]; attempt++) {
            exchange(PATIENT_NANOS, sizes);
        }
        return largest >= sizes[0];
    }

    private void exchange(long waitNanos, int... sizes) {
        List<Long> ids = new ArrayList<>();
        for (int bytes : sizes) {
            long id = ThreadLocalRandom.current().nextLong();
            try {
                Sent sent = new Sent(bytes, System.nanoTime());
                socket.send(new DatagramPacket(ProbePacket.request(id, bytes), bytes));
                unanswered.put(id, sent);
                ids.add(id);
            } catch (IOException refused) {
                failed(refused); // also for a packet above the MTU that the kernel knows
            }
        }
        receive(waitNanos, ids);
    }

    private void receive(long waitNanos, List<Long> awaited) {
        long endNanos = System.nanoTime() + waitNanos;
        DatagramPacket packet = new DatagramPacket(new byte[QUIC_BYTES], QUIC_BYTES);
        while (awaited.stream().anyMatch(unanswered::containsKey)
                && System.nanoTime() - endNanos < 0
                && !socket.isClosed()) {
            try {
                socket.setSoTimeout((int) Math.max(1, (endNanos - System.nanoTime()) / 1_000_000));
                packet.setLength(QUIC_BYTES);
                socket.receive(packet);
                ProbePacket.answered(packet.getData(), packet.getLength())
                        .ifPresent(this::answered);
            } catch (SocketTimeoutException _) {
                return;
            } catch (IOException icmp) {
                failed(icmp);
            }
        }
    }

    private void answered(long id) {
        Sent sent = unanswered.remove(id);
        if (sent != null) {
            roundTripsNanos.add(System.nanoTime() - sent.atNanos());
            largest = Math.max(largest, sent.bytes());
        }
    }

    private void failed(IOException cause) {
        failure =
                cause instanceof PortUnreachableException ? "refused" : PathProbes.describe(cause);
    }

    private long medianNanos() {
        return PathProbes.median(roundTripsNanos);
    }
}
