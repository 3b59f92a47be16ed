package dev.quorate.internal.core;

import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.NodeId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Boots of all peers as this node has seen them. Detects a peer that restarts with less data than
/// it had (rules R7, R25): its directory was restored from an older copy, or is a copy, or its disk
/// lost data that it had reported as durable. Such a node would vote and acknowledge as if nothing
/// had happened.
///
/// A boot is one run of a peer's process. While it runs, the peer regularly reports up to which
/// position its journal is forced. Each start records at which position it found the end of the
/// journal of the previous boot, and sends this to every node. If that is before a position which
/// the same boot had reported to this node, the rest is lost. The node that continues with the
/// original directory is never mistaken for such a peer, whatever copies of the directory have
/// done.
public final class BootHistory {
    /// Number of earlier boots that a node announces.
    public static final int EARLIER_MAX = 8;

    private static final int REMEMBERED_MAX = 2 * EARLIER_MAX;

    private static final Comparator<Boot> BY_EPOCH = Comparator.comparingLong(Boot::bootEpoch);

    private final Map<NodeId, Map<Long, Boot>> boots = new HashMap<>();

    /// Nonces of rejected boots. A copy announces them when it restarts so often that the boots it
    /// lacks are older than all that it announces.
    private final Map<NodeId, Deque<Long>> rejected = new HashMap<>();

    /// Creates an empty history.
    public BootHistory() {}

    /// One run of a process.
    ///
    /// @param bootEpoch raised at every start, durably
    /// @param nonce random; distinguishes two runs with the same boot epoch
    /// @param journal the latest known end of its journal
    public record Boot(long bootEpoch, long nonce, JournalPosition journal) {}

    /// The boots of a node, as its directory lists them.
    ///
    /// @param nonce of the current boot
    /// @param earlier previous boots, newest first, each with the journal end that the next boot
    ///   found
    public record Lineage(long nonce, List<Boot> earlier) {
        /// Of a node that announces no boots.
        public static final Lineage UNKNOWN = new Lineage(0, List.of());

        public Lineage {
            earlier = List.copyOf(earlier);
            if (earlier.size() > EARLIER_MAX) {
                throw new IllegalArgumentException(earlier.size() + " earlier boots");
            }
        }
    }

    /// The reason why a peer is refused.
    ///
    /// @param permanent whether it is proven that this peer lost data; otherwise another process
    ///   with the same id may be the one that did
    /// @param sentence describes the problem to an operator
    public record Objection(boolean permanent, String sentence) {}

    /// Checks the boots that a peer announces in its first message on a link.
    ///
    /// @param knownEpoch the latest boot epoch of the peer in group 0; 0 for none
    /// @return null if the peer is accepted
    public @Nullable Objection check(
            NodeId peer, long bootEpoch, Lineage lineage, long knownEpoch) {
        Map<Long, Boot> ofPeer = boots.computeIfAbsent(peer, _ -> new HashMap<>());
        if (knowsMore(ofPeer, lineage)) {
            ofPeer.keySet().removeAll(missing(ofPeer, bootEpoch, lineage));
            Deque<Long> nonces = rejected.getOrDefault(peer, new ArrayDeque<>());
            lineage.earlier().forEach(earlier -> nonces.remove(earlier.nonce));
        }
        Objection objection = compare(peer, bootEpoch, lineage, knownEpoch);
        if (objection == null) {
            lineage.earlier().forEach(earlier -> learn(ofPeer, earlier));
            learn(ofPeer, new Boot(bootEpoch, lineage.nonce(), JournalPosition.UNKNOWN));
        } else if (!ofPeer.containsKey(lineage.nonce())) {
            Deque<Long> nonces = rejected.computeIfAbsent(peer, _ -> new ArrayDeque<>());
            nonces.addLast(lineage.nonce());
            if (nonces.size() > REMEMBERED_MAX) {
                nonces.removeFirst();
            }
        }
        return objection;
    }

    private @Nullable Objection compare(
            NodeId peer, long bootEpoch, Lineage lineage, long knownEpoch) {
        Map<Long, Boot> ofPeer = boots.getOrDefault(peer, Map.of());
        for (Boot earlier : lineage.earlier()) {
            Boot reported = ofPeer.get(earlier.nonce());
            if (reported != null && reported.journal.compareTo(earlier.journal) > 0) {
                return new Objection(true, lost(peer, reported, earlier));
            }
        }
        Boot newest = ofPeer.values().stream().max(BY_EPOCH).orElse(null);
        long latest = newest == null ? knownEpoch : Math.max(knownEpoch, newest.bootEpoch);
        if (bootEpoch < latest) {
            return new Objection(
                    false,
                    ("%s is at boot epoch %d but was already seen at %d: its directory was rolled"
                                    + " back or copied")
                            .formatted(peer, bootEpoch, latest));
        }
        if (newest != null && bootEpoch == newest.bootEpoch && lineage.nonce() != newest.nonce) {
            return new Objection(
                    false,
                    "two processes run as %s at boot epoch %d: its directory was copied"
                            .formatted(peer, bootEpoch));
        }
        Deque<Long> refused = rejected.getOrDefault(peer, new ArrayDeque<>());
        if (!missing(ofPeer, bootEpoch, lineage).isEmpty()
                || lineage.earlier().stream().map(Boot::nonce).anyMatch(refused::contains)) {
            return new Objection(
                    false,
                    ("%s runs in a copy of its directory: the cluster has accepted a later start"
                                    + " than the copy contains. Start it in the latest directory,"
                                    + " or remove it and join with a new token")
                            .formatted(peer));
        }
        return null;
    }

    /// Whether a peer announces more of an earlier boot than the later boots known here have found.
    private static boolean knowsMore(Map<Long, Boot> ofPeer, Lineage lineage) {
        for (Boot earlier : lineage.earlier()) {
            Boot known = ofPeer.get(earlier.nonce());
            if (known != null && !known.journal.equals(JournalPosition.UNKNOWN)) {
                return !earlier.journal.equals(JournalPosition.ALL)
                        && earlier.journal.compareTo(known.journal) > 0;
            }
        }
        return false;
    }

    /// Known boots that a peer should announce, but does not.
    private static Set<Long> missing(Map<Long, Boot> ofPeer, long bootEpoch, Lineage lineage) {
        Set<Long> nonces = new HashSet<>();
        if (!lineage.earlier().isEmpty()) {
            long oldest = lineage.earlier().getLast().bootEpoch;
            for (Boot known : ofPeer.values()) {
                if (known.bootEpoch > oldest && known.bootEpoch < bootEpoch) {
                    nonces.add(known.nonce);
                }
            }
            lineage.earlier().forEach(earlier -> nonces.remove(earlier.nonce));
        }
        return nonces;
    }

    private static String lost(NodeId peer, Boot reported, Boot found) {
        return ("%s has lost data: at boot epoch %d its journal reached %s, but now it ends at %s."
                        + " Its directory was restored from an older copy, or is a copy, or its"
                        + " disk lost writes")
                .formatted(peer, reported.bootEpoch, reported.journal, found.journal);
    }

    /// Records up to which position a peer has forced its journal.
    ///
    /// @param nonce of the boot that reports it
    public void reached(NodeId peer, long nonce, JournalPosition journal) {
        Map<Long, Boot> ofPeer = boots.getOrDefault(peer, Map.of());
        Boot boot = ofPeer.get(nonce);
        if (boot != null) {
            learn(ofPeer, new Boot(boot.bootEpoch, nonce, journal));
        }
    }

    private static void learn(Map<Long, Boot> ofPeer, Boot boot) {
        ofPeer.merge(
                boot.nonce,
                boot,
                (before, now) -> now.journal.compareTo(before.journal) > 0 ? now : before);
        if (ofPeer.size() > REMEMBERED_MAX) {
            ofPeer.values().stream().min(BY_EPOCH).map(Boot::nonce).ifPresent(ofPeer::remove);
        }
    }
}
