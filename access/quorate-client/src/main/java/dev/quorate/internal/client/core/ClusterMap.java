package dev.quorate.internal.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.internal.client.resp.RespValue;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The last reply to `Q.INFO`: the leaders of the slots, and log time.
final class ClusterMap {
    private static final int SLOTS = 16_384;
    private static final int PROTOCOL = 2;
    private static final int ROLE = 4;
    private static final int SOURCE = 5;
    private static final long AGE_NANOS_MAX = 30 * ClientTime.SECOND_NANOS;

    private final List<String> seeds;
    private NavigableMap<Long, Range> ranges = new TreeMap<>();
    private List<String> addresses;
    private String cluster = "";
    private String role = "";
    private String source = "";

    /// Whether the client has found a cluster open. Only that ties it to its data.
    private boolean wasOpen;

    private final Set<String> former = new LinkedHashSet<>();
    private long logMicros;
    private @Nullable ClientTime received;
    private boolean isTimeDoubted;

    private record Range(long lastSlot, String address) {}

    ClusterMap(List<String> seeds) {
        this.seeds = seeds;
        addresses = seeds;
    }

    /// What the cluster of a reply is to this client (rule C14).
    enum Relation {
        /// The client's own, or the first one that it reaches.
        OWN,
        /// An open cluster with the data of the client's own: one that has taken over from it. Any
        /// open one, if the client has reached only closed ones.
        SUCCESSOR,
        /// A closed cluster, or one from which the client's own has taken over.
        RELATED
    }

    /// Whether a reply is from a node that speaks the protocol of this client.
    static boolean hasProtocol(RespValue info) {
        return info.at(0).number() >= PROTOCOL;
    }

    /// Whether a reply is from a node that has the options `YIELD` and `TRACE`.
    static boolean hasProtocol3(RespValue info) {
        return info.at(0).number() >= 3;
    }

    /// Whether a reply is from a cluster that nothing has used yet. It may be about to become a
    /// standby.
    static boolean isOfNewCluster(RespValue info) {
        return textAt(info, ROLE).equals("NEW");
    }

    /// @throws IllegalStateException if the reply is malformed, or from an unrelated open cluster
    Relation relationOf(RespValue info) {
        String id = info.at(1).text();
        if (cluster.isEmpty() || cluster.equals(id)) {
            return Relation.OWN;
        }
        if (isClosedRole(textAt(info, ROLE))) {
            return Relation.RELATED;
        }
        String itsSource = textAt(info, SOURCE);
        if (!wasOpen || role.equals("STANDBY") || itsSource.equals(cluster)) {
            return Relation.SUCCESSOR;
        }
        if (former.contains(id)
                || (!source.isEmpty() && (source.equals(id) || source.equals(itsSource)))) {
            return Relation.RELATED;
        }
        throw new IllegalStateException(
                "it belongs to cluster %s, and this client to %s: correct the addresses, or create a new client after a restore"
                        .formatted(id, cluster));
    }

    /// Nodes of 0.4.0 report neither a role nor a source.
    private static String textAt(RespValue info, int index) {
        return index < info.items().size() ? info.at(index).text() : "";
    }

    /// Whether a role, or the code of an error, is that of a closed cluster.
    static boolean isClosedRole(String role) {
        return role.equals("STANDBY") || role.equals("HANDED_OVER");
    }

    /// A node has refused a command with this role.
    void closedAs(String closedRole) {
        role = closedRole;
    }

    /// Whether the client's cluster was closed at its last reply.
    boolean isClosed() {
        return isClosedRole(role);
    }

    /// The id of the client's cluster; empty before the first reply.
    String cluster() {
        return cluster;
    }

    /// The addresses that the application has given.
    List<String> seeds() {
        return seeds;
    }

    /// Takes a reply of the client's cluster, or of the one to which it moves.
    ///
    /// @throws IllegalStateException if it is malformed
    void update(RespValue info, ClientTime now, boolean isBrief) {
        String id = info.at(1).text();
        if (!cluster.isEmpty() && !cluster.equals(id)) {
            former.add(cluster);
            ranges = new TreeMap<>();
        }
        NavigableMap<Long, Range> next = new TreeMap<>();
        Set<String> all = new LinkedHashSet<>(seeds);
        for (RespValue range : info.at(3).items()) {
            next.put(range.at(0).number(), new Range(range.at(1).number(), range.at(2).text()));
            all.add(range.at(2).text());
        }
        logMicros = info.at(2).number();
        cluster = id;
        role = textAt(info, ROLE);
        wasOpen |= !isClosed();
        source = textAt(info, SOURCE);
        received = now;
        isTimeDoubted = false;
        ranges = isBrief ? ranges : next;
        addresses = List.copyOf(all);
    }

    boolean isKnown() {
        return received != null;
    }

    List<String> addresses() {
        return addresses;
    }

    /// Whether [#logMicros] is recent enough for the expiry of a write.
    boolean hasLogTime(ClientTime now) {
        return received != null && !isTimeDoubted && now.nanosSince(received) < AGE_NANOS_MAX;
    }

    /// A node disagrees with [#logMicros], so the next write must ask for it again.
    void doubtLogTime() {
        isTimeDoubted = true;
    }

    /// An estimate that does not depend on the setting of this machine's clock (rule C1).
    long logMicros(ClientTime now) {
        return logMicros + now.nanosSince(Objects.requireNonNull(received)) / 1_000;
    }

    /// The address of a key's leader; null if it is not known.
    @Nullable String leaderOf(String key) {
        long slot = slotOf(key);
        Map.Entry<Long, Range> range = ranges.floorEntry(slot);
        return range == null || range.getValue().lastSlot() < slot
                ? null
                : range.getValue().address();
    }

    /// The hash slot of Redis Cluster: CRC-16/XMODEM of the key, or of its hash tag.
    static int slotOf(String key) {
        int open = key.indexOf('{');
        int close = open < 0 ? -1 : key.indexOf('}', open);
        int crc = 0;
        for (byte one : (close > open + 1 ? key.substring(open + 1, close) : key).getBytes(UTF_8)) {
            crc ^= (one & 0xff) << 8;
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : 0x1021);
            }
        }
        return crc & (SLOTS - 1);
    }
}
