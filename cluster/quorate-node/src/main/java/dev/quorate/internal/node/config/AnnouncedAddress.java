package dev.quorate.internal.node.config;

import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The address under which clients reach this node: `redis.announce`, else `redis.listen`, else, if
/// that is a wildcard such as `0.0.0.0`, an address of this machine.
public final class AnnouncedAddress {
    /// Purpose under which group 0 has the address of [#redisReplica].
    public static final String REDIS_REPLICA = "redis-replica";

    /// Purpose under which group 0 has the address of [#redisPlain].
    public static final String REDIS_PLAIN = "redis-plain";

    private AnnouncedAddress() {}

    /// The `host:port` announced to Sentinel clients; empty for none. The host is chosen as for
    /// [#redisReplica], but a loopback address stays: no other one leads to it.
    public static String redisPlain(QuorateConfig.Doors doors) {
        String plain = doors.redisPlain();
        InetAddress listened = plain.isEmpty() ? null : literal(plain);
        if (plain.isEmpty() || (listened != null && listened.isLoopbackAddress())) {
            return plain;
        }
        if (!doors.redisAnnounce().isEmpty()) {
            return withHostOf(doors.redisAnnounce(), plain);
        }
        if (listened == null || !listened.isAnyLocalAddress()) {
            return plain;
        }
        return doors.redis().isEmpty()
                ? onMachine(plain, listened, machineAddresses())
                        .orElse(withHostOf("127.0.0.1:", plain))
                : withHostOf(redis(doors), plain);
    }

    private static String withHostOf(String other, String address) {
        return other.substring(0, other.lastIndexOf(':'))
                + address.substring(address.lastIndexOf(':'));
    }

    /// Replaces the wildcard of an address by the first suitable one of this machine.
    private static Optional<String> onMachine(
            String address, InetAddress wildcard, List<InetAddress> machine) {
        return machine.stream()
                .filter(host -> !(wildcard instanceof Inet4Address) || host instanceof Inet4Address)
                .findFirst()
                .map(host -> withHostOf(text(host) + ":", address));
    }

    /// The `host:port` announced to Redis clients for reads from replicas; empty for none.
    ///
    /// The host is that of the Redis listener if `redis.replica` is a wildcard, or if another host
    /// than the listening one is announced.
    ///
    /// @throws ConfigRefused as for [#redis]
    public static String redisReplica(QuorateConfig.Doors doors) {
        String replica = doors.redisReplica();
        if (replica.isEmpty() || doors.redis().isEmpty()) {
            return "";
        }
        InetAddress listened = literal(replica);
        boolean wildcard = listened != null && listened.isAnyLocalAddress();
        if (!wildcard && doors.redisAnnounce().isEmpty()) {
            return replica;
        }
        return withHostOf(redis(doors), replica);
    }

    /// The `host:port` announced to Redis clients; empty on a node without a Redis listener.
    ///
    /// @throws ConfigRefused if the listener is on a wildcard address and this machine has no
    ///   address that other machines can connect to
    public static String redis(QuorateConfig.Doors doors) {
        return redis(doors, AnnouncedAddress::machineAddresses);
    }

    static String redis(QuorateConfig.Doors doors, Supplier<List<InetAddress>> machine) {
        if (doors.redis().isEmpty() || !doors.redisAnnounce().isEmpty()) {
            return doors.redis().isEmpty() ? "" : doors.redisAnnounce();
        }
        InetAddress listened = literal(doors.redis());
        if (listened == null || !listened.isAnyLocalAddress()) {
            return doors.redis();
        }
        return onMachine(doors.redis(), listened, machine.get())
                .orElseThrow(() ->
                        new ConfigRefused(
                                "redis.listen = \"%s\" is not an address that clients can connect to,"
                                                .formatted(doors.redis())
                                        + " and this machine has only loopback addresses; set"
                                        + " redis.announce"));
    }

    /// Whether clients and peers can connect to a `host:port`: not to a wildcard address or port 0.
    public static boolean isReachable(String address) {
        InetAddress host = literal(address);
        return !address.endsWith(":0") && (host == null || !host.isAnyLocalAddress());
    }

    static @Nullable InetAddress literal(String address) {
        try {
            return InetAddress.ofLiteral(address.substring(0, address.lastIndexOf(':')));
        } catch (IllegalArgumentException name) {
            return null;
        }
    }

    private static String text(InetAddress address) {
        String text = address.getHostAddress();
        return address instanceof Inet4Address ? text : "[" + text + "]";
    }

    /// Addresses of this machine that other machines can probably reach, the most likely first:
    /// IPv4 before IPv6, then by interface index, which puts physical interfaces before bridges and
    /// tunnels.
    private static List<InetAddress> machineAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .filter(AnnouncedAddress::isUp)
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .flatMap(card -> Collections.list(card.getInetAddresses()).stream())
                    .filter(address ->
                            !address.isLoopbackAddress()
                                    && !address.isLinkLocalAddress()
                                    && !address.isMulticastAddress())
                    .sorted(Comparator.comparing(address -> !(address instanceof Inet4Address)))
                    .toList();
        } catch (SocketException unknown) {
            return List.of();
        }
    }

    private static boolean isUp(NetworkInterface card) {
        try {
            return card.isUp() && !card.isLoopback();
        } catch (SocketException gone) {
            return false;
        }
    }
}
