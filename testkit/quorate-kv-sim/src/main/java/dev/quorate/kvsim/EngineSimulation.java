package dev.quorate.kvsim;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.engine.RowEngines;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.cluster.UserSeeds;
import dev.quorate.internal.kvsim.engines.SimEngines;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Session;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Runs an application's [dev.quorate.engine.RowEngine] on simulated clusters: with crashes,
/// partitions, full disks, snapshots, moves of vShards and lagging appliers, in simulated time. The
/// engines have real files in a temporary directory. For unit tests.
///
/// ```java
/// EngineSimulation.of(ENGINES, TablesModel::new).seeds(1, 50).run();
/// ```
///
/// The seed decides everything: a failure names it, and the system property `quorate.seed` runs it
/// alone. No command may throw, and all replicas must get equal rows.
public final class EngineSimulation {
    private static final int SECONDS = 3;

    private final Supplier<SimEngines.Program> programs;
    private final Supplier<? extends Model> model;
    private final UserSeeds seeds;

    private EngineSimulation(
            Supplier<SimEngines.Program> programs,
            Supplier<? extends Model> model,
            UserSeeds seeds) {
        this.programs = programs;
        this.model = model;
        this.seeds = seeds;
    }

    /// What the clients do, and what must hold. Each run has its own. An exception that leaves a
    /// method fails the test.
    public interface Model {
        /// Runs one operation on some node. Several are in progress at a time, but another one runs
        /// only while this one waits for the cluster, so the model needs no locks.
        ///
        /// A crash of the node ends the operation within such a call, and so does a
        /// [RejectedException] or [UnknownException]. So note a write as possible before you send
        /// it.
        void next(Client client);

        /// Checks the end of the run, without faults.
        void check(Client client);
    }

    /// Access to the cluster, through one node.
    public interface Client {
        /// Random numbers that follow from the seed.
        RandomGenerator random();

        /// The node's session. Use only its methods that block.
        Session session();

        /// Sends a linearizable query to the vShard of a key.
        byte[] read(byte[] key, byte[] query);

        /// See [Catalog#propose(byte\[\])].
        long propose(byte[] change);
    }

    /// Simulates engines that need no catalog.
    public static EngineSimulation of(RowEngines engines, Supplier<? extends Model> model) {
        return of(NoCatalog::new, _ -> engines, model);
    }

    /// Simulates engines whose commands need the catalog.
    ///
    /// @param listeners creates the applier of a node at each start; it gets the whole catalog
    /// @param engines creates the engines that use it
    public static <L extends Catalog.Listener> EngineSimulation of(
            Supplier<L> listeners,
            Function<L, RowEngines> engines,
            Supplier<? extends Model> model) {
        Supplier<SimEngines.Program> programs =
                () -> {
                    L listener = listeners.get();
                    return new SimEngines.Program(engines.apply(listener), listener);
                };
        return new EngineSimulation(programs, model, UserSeeds.DEFAULT);
    }

    private record NoCatalog() implements Catalog.Listener {
        @Override
        public void changed(CatalogChange change) {}

        @Override
        public void replaced(long index, byte[] catalog) {}
    }

    /// Chooses the seeds; 1 to 20 unless this is called.
    public EngineSimulation seeds(long first, int count) {
        return new EngineSimulation(programs, model, new UserSeeds(first, count));
    }

    /// Runs all seeds.
    ///
    /// @throws AssertionError at the first failure; the message names the seed
    public void run() {
        seeds.run(this::play);
    }

    private void play(SimCluster cluster) {
        SimEngines run = new SimEngines(cluster, programs);
        try {
            Model own = model.get();
            run.start(SECONDS);
            run.load(process -> own.next(new OnNode(run, process)));
            cluster.storm(1);
            run.settle();
            new ClusterRest(run).awaitLinks();
            run.operate(process -> own.check(new OnNode(run, process)));
            run.settle();
            run.requireEqualReplicas();
        } finally {
            run.close();
        }
    }

    private record OnNode(SimEngines run, StoreProcess process) implements Client {
        @Override
        public RandomGenerator random() {
            return run.random;
        }

        @Override
        public Session session() {
            return run.sessionOf(process);
        }

        @Override
        public byte[] read(byte[] key, byte[] query) {
            CompletableFuture<Outcome> reply =
                    process.node
                            .shards()
                            .ask(
                                    KeySlot.vshardOf(key),
                                    Bytes.copyOf(query),
                                    ReadLevel.LINEARIZABLE,
                                    Shards.DEFAULT_DEADLINE,
                                    Reach.NEAREST);
            return Outcomes.applied(process.join(reply)).result().toByteArray();
        }

        @Override
        public long propose(byte[] change) {
            return SimEngines.commit(process, new MetadataEntry.CatalogDdl(Bytes.copyOf(change)));
        }
    }
}
