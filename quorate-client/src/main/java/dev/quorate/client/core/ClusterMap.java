package dev.quorate.client.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.client.resp.RespValue;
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
    private static final long AGE_NANOS_MAX = 30 * ClientTime.SECOND_NANOS;

    private final List<String> seeds;
    private NavigableMap<Long, Range> ranges = new TreeMap<>();
    private List<String> addresses;
    private String cluster = "";
    private long logMicros;
    private long protocol;
    private @Nullable ClientTime received;
    private boolean isTimeDoubted;

    private record Range(long lastSlot, String address) {}

    ClusterMap(List<String> seeds) {
        this.seeds = seeds;
        addresses = seeds;
    }

    /// Takes a reply.
    ///
    /// @throws IllegalStateException if it is malformed, or from another cluster: a retry there
    ///   would apply a write again
    void update(RespValue info, ClientTime now, boolean isBrief) {
        String id = info.at(1).text();
        if (!cluster.isEmpty() && !cluster.equals(id)) {
            throw new IllegalStateException(
                    "it belongs to cluster %s, and this client to %s: correct the addresses, or create a new client after a restore"
                            .formatted(id, cluster));
        }
        NavigableMap<Long, Range> next = new TreeMap<>();
        Set<String> all = new LinkedHashSet<>(seeds);
        for (RespValue range : info.at(3).items()) {
            next.put(range.at(0).number(), new Range(range.at(1).number(), range.at(2).text()));
            all.add(range.at(2).text());
        }
        logMicros = info.at(2).number();
        protocol = Math.max(protocol, info.at(0).number());
        cluster = id;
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

    /// Whether a node has reported protocol 2, which all nodes then have.
    boolean hasProtocol2() {
        return protocol >= 2;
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
