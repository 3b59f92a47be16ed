package dev.quorate.internal.admin.doctor;

import dev.quorate.internal.admin.doctor.Examination.PortResult;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Probes the ports of other nodes as the links use them: with the same protocol, from the same
/// local address. Methods block for a few seconds at most; thread-safe.
///
/// @param listen the address of this node's links
public record PathProbes(QuorateConfig.LinkSettings settings, InetSocketAddress listen) {
    private static final int CONNECT_MILLIS = 1_500;
    private static final int CONNECTS = 3;

    /// Whether the links use UDP.
    public boolean usesUdp() {
        return !settings.transport().equals("tcp");
    }

    /// Whether a port answers.
    public PortResult reach(String address) {
        return probe(address, false);
    }

    /// Measures a port's round trips, losses and path MTU.
    public PortResult measure(String address) {
        return probe(address, true);
    }

    private PortResult probe(String address, boolean isThorough) {
        try {
            return usesUdp()
                    ? UdpProbe.run(
                            address,
                            from(),
                            resolve(address),
                            isThorough ? settings.udpPayloadBytes() : 0)
                    : overTcp(address, isThorough ? CONNECTS : 1);
        } catch (IOException | IllegalArgumentException failure) {
            return PortResult.failed(address, describe(failure));
        }
    }

    private PortResult overTcp(String address, int connects) throws IOException {
        InetSocketAddress to = resolve(address);
        List<Long> nanos = new ArrayList<>();
        while (nanos.size() < connects) {
            try (Socket socket = new Socket()) {
                socket.bind(from());
                long begin = System.nanoTime();
                socket.connect(to, CONNECT_MILLIS);
                nanos.add(System.nanoTime() - begin);
            }
        }
        return new PortResult(address, "", median(nanos) / 1_000, connects, 0, -1);
    }

    /// The first of a peer's addresses that accepts a TCP connection; empty if none does.
    public String firstAccepting(List<String> addresses) {
        return Examiner.inParallel(addresses, address -> accepts(address) ? address : "").stream()
                .filter(address -> !address.isEmpty())
                .findFirst()
                .orElse("");
    }

    private boolean accepts(String address) {
        try (Socket _ = connect(address)) {
            return true;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /// Opens a TCP connection.
    public Socket connect(String address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.bind(from());
            socket.connect(resolve(address), CONNECT_MILLIS);
            return socket;
        } catch (IOException | RuntimeException failure) {
            socket.close();
            throw failure;
        }
    }

    private @Nullable InetSocketAddress from() {
        return listen.isUnresolved() || listen.getAddress().isAnyLocalAddress()
                ? null
                : new InetSocketAddress(listen.getAddress(), 0);
    }

    /// Parses `host:port`, and looks the host up.
    ///
    /// @throws IllegalArgumentException if the text has no valid port
    public static InetSocketAddress resolve(String address) throws UnknownHostException {
        InetSocketAddress parsed = Addresses.parse(address);
        return parsed.isUnresolved()
                ? new InetSocketAddress(
                        InetAddress.getByName(parsed.getHostString()), parsed.getPort())
                : parsed;
    }

    /// The same host with another port.
    public static String withPort(String address, int port) {
        return address.substring(0, address.lastIndexOf(':') + 1) + port;
    }

    static String describe(Exception failure) {
        return switch (failure) {
            case SocketTimeoutException _ -> "no reply";
            case UnknownHostException _ -> "unknown host";
            case ConnectException _ when "Connection refused".equals(failure.getMessage()) ->
                    "refused";
            default ->
                    failure.getMessage() == null
                            ? failure.getClass().getSimpleName()
                            : failure.getMessage().toLowerCase(Locale.ROOT);
        };
    }

    static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
