package dev.quorate.internal.sim;

import dev.quorate.internal.relay.PacketLosses;
import dev.quorate.internal.sim.cluster.SimRoutes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;

/// Paths that begin to drop large packets silently, while keepalives still pass. The connections
/// must give up that size, and then every client is served. Ordinary loss closes no connection.
///
/// The detector is the production class; QUIC's counters are a model.
final class NarrowPathsRun {
    /// A connection is blocked only by its next message, and two followers exchange few.
    private static final Duration GIVE_UP = Duration.ofSeconds(15);

    private static final Duration REDIAL = Duration.ofSeconds(1);
    private static final int ELECTIONS_MAX = 10;

    private final Simulation simulation;
    private final SimConfig config;
    private final Prng random;
    private final SimRoutes routes;
    private final NodeClients clients;

    NarrowPathsRun(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.config = config;
        this.random = random;
        routes = simulation.useRelays();
        routes.useLargePackets();
        clients = new NodeClients(simulation, config, random);
    }

    Simulation play() {
        simulation.startAll().run(REDIAL).settle().startClients();
        requireStableService();
        for (int bytes : List.of(1_350, PacketLosses.PAYLOAD_BYTES_MIN)) {
            double chance = random.pick(List.of(0.2, 0.5, 1.0));
            for (NodeId from : clients.nodes()) {
                for (NodeId to : clients.nodes()) {
                    if (!from.equals(to) && random.chance(chance)) {
                        routes.narrow(from, to, bytes);
                    }
                }
            }
            simulation.runUntil(
                    "large packets to be given up", () -> !routes.hasOversizedPackets(), GIVE_UP);
            simulation.run(REDIAL.plus(config.timing().election().multipliedBy(ELECTIONS_MAX)));
            requireStableService();
        }
        return simulation.settle();
    }

    private void requireStableService() {
        long before = routes.losses();
        clients.requireServed(Duration.ofSeconds(2));
        clients.require("connections to stay open", routes.losses() == before);
    }
}
