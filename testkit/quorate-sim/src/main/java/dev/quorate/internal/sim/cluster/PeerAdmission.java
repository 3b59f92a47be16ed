package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.BootHistory;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.TreeMap;

/// Decides which peers a process accepts, as a real transport does: a handshake comes first, and a
/// peer with less data than it once had is rejected ([BootHistory]). One per process.
final class PeerAdmission {
    private static final long REPORT_NANOS = 1_000_000_000;

    /// The latest handshake of a peer.
    ///
    /// @param boot number of the peer's start
    /// @param reportedNanos simulated time at which the peer last reported its journal position
    private record Handshake(int boot, boolean isAccepted, long reportedNanos) {}

    private final World world;
    private final List<SimNetwork.Endpoint> endpoints;
    private final int self;
    private final BootHistory boots = new BootHistory();
    private final TreeMap<NodeId, Handshake> handshakes = new TreeMap<>();

    PeerAdmission(World world, List<SimNetwork.Endpoint> endpoints, int self) {
        this.world = world;
        this.endpoints = endpoints;
        this.self = self;
    }

    /// Whether a message that `from` sent after its start number `boot` is accepted.
    boolean accepts(NodeId from, int boot) {
        SimNetwork.Endpoint endpoint = endpoints.get((int) from.value() - 1);
        Handshake known = handshakes.get(from);
        if (known != null && known.boot > boot) {
            return true; // sent before the peer restarted
        }
        boolean isAlive = endpoint.isUp() && endpoint.incarnation() == boot;
        if (isAlive && (known == null || known.boot < boot)) {
            known = new Handshake(boot, handshake(from, endpoint), 0);
            handshakes.put(from, known);
        }
        if (known == null || known.boot < boot || !known.isAccepted) {
            return false;
        }
        if (isAlive && world.nowNanos() - known.reportedNanos >= REPORT_NANOS) {
            boots.reached(from, boot, endpoint.storage().journalEnd());
            handshakes.put(from, new Handshake(boot, true, world.nowNanos()));
        }
        return true;
    }

    private boolean handshake(NodeId from, SimNetwork.Endpoint caller) {
        BootHistory.Objection objection = caller.storage().identifyTo(boots);
        if (objection == null) {
            return true;
        }
        if (!world.hasLostData(from)) {
            throw world.unsafe("a node without data loss was rejected: " + objection.sentence());
        }
        // without a proof of data loss the operator decides: it reads the reason and removes the
        // node
        caller.post(new NodeInput.TurnedAway(new NodeId(self + 1L), objection.sentence()));
        return false;
    }
}
