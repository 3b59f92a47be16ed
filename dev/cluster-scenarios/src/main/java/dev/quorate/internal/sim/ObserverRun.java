package dev.quorate.internal.sim;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.cluster.SimTicket;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/// An observer proposes entries that would give access, also to voters that have just restarted and
/// do not know it yet. None may be applied, although voters can make the same changes.
final class ObserverRun {
    private static final int ROUNDS = 4;
    private static final int PROPOSALS = 60;
    private static final Duration INTERVAL = Duration.ofMillis(25);
    private static final Bytes TOKEN = Bytes.utf8("t".repeat(32));

    /// An entry, and whether a view has its effect.
    private record Change(MetadataEntry entry, Predicate<MetadataView> isApplied) {}

    private final Simulation simulation;
    private final Prng random;
    private final List<NodeId> voters;

    ObserverRun(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.random = random;
        voters = LongStream.rangeClosed(1, config.nodes()).mapToObj(NodeId::new).toList();
    }

    Simulation play(int build) {
        SimNode observer = simulation.startAll().add();
        SimNode voter = simulation.node(random.pick(voters));
        NodeId id = observer.id();
        VersionRange wire = new VersionRange(World.OLD_BUILD, build);
        NodeInfo record =
                SimTicket.record(id)
                        .withWire(wire)
                        .withLabels(new TreeMap<>(Map.of(NodeInfo.VOTER, NodeInfo.NO)));
        observer.start();
        commit(
                voter,
                new Change(
                        new TopologyChange.Join(record),
                        view -> view.topology().stateOf(id) == NodeState.ACTIVE));
        List<Change> ofVoters =
                List.of(
                        setting(ClusterSettings.ADMIN_USER + "ann"),
                        setting(ClusterSettings.REDIS_USER + "ann"),
                        setting(ClusterSettings.REDIS_PASSWORD),
                        new Change(
                                new JoinTokenTransition.Register(TOKEN, Long.MAX_VALUE),
                                view -> view.tokens().token(TOKEN) != null));
        NodeId stranger = simulation.add().id();
        simulation.retire(stranger);
        List<Change> forbidden = new ArrayList<>(ofVoters);
        forbidden.add(
                new Change(
                        new TopologyChange.Join(SimTicket.record(stranger).withWire(wire)),
                        view -> view.topology().node(stranger) != null));
        forbidden.add(
                new Change(
                        new TopologyChange.ChangeLabels(id, new TreeMap<>()),
                        view -> view.topology().nodes().stream().noneMatch(NodeInfo::isObserver)));

        for (int round = 0; round < ROUNDS; round++) {
            proposeDuringRestarts(observer, forbidden);
            commit(observer, setting("round" + round));
            for (Change change : forbidden) {
                if (change.isApplied().test(simulation.newestView())) {
                    throw observer.world().unsafe("an observer has committed " + change.entry());
                }
            }
        }
        ofVoters.forEach(change -> commit(voter, change));
        return simulation.settle();
    }

    private void proposeDuringRestarts(SimNode observer, List<Change> changes) {
        voters.stream()
                .filter(_ -> random.chance(0.7))
                .forEach(node -> simulation.crash(node).restart(node));
        for (int i = 0; i < PROPOSALS; i++) {
            MetadataEntry entry = random.pick(changes).entry();
            simulation.operator.propose(
                    observer,
                    random.nextBoolean()
                            ? entry
                            : new MetadataEntry.Batch(List.of(setting("harmless").entry(), entry)));
            simulation.run(INTERVAL);
        }
    }

    private static Change setting(String name) {
        return new Change(
                new MetadataEntry.SetClusterSetting(name, "value"),
                view -> view.settings().containsKey(name));
    }

    private void commit(SimNode through, Change change) {
        for (int attempt = 0; !change.isApplied().test(simulation.newestView()); attempt++) {
            if (attempt == PROPOSALS) {
                throw through.world().stuck(through.id() + " cannot commit " + change.entry());
            }
            simulation.operator.propose(through, change.entry());
            simulation.run(Duration.ofMillis(500));
        }
    }
}
