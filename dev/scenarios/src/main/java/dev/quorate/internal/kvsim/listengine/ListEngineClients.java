package dev.quorate.internal.kvsim.listengine;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachine;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.engines.SimEngines;
import dev.quorate.internal.node.coordination.LeasedWrites;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.Session;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Changes the catalog, and writes numbers that require it: to one vShard, to all, and under
/// leases.
public final class ListEngineClients {
    /// The clocks of two nodes differ by less.
    private static final long SKEW_MICROS = 500_000;

    /// A write that is answered.
    private record Answered(long number, VShardSet vshards, Outcome outcome) {}

    /// A change of the catalog.
    private record Version(long number, long index) {}

    public final SimEngines run;

    private final List<Answered> answered = new ArrayList<>();
    private final List<Version> versions = new ArrayList<>(List.of(new Version(0, 0)));

    /// When the lease of a number has ended, or will.
    private final Map<Long, Long> leaseEndMicros = new HashMap<>();

    /// The version of the catalog that each number requires.
    final Map<Long, Long> required = new HashMap<>();

    private long lastNumber = 100;

    /// The commands that a recovery has replayed without their catalog; null outside of one.
    @Nullable List<Long> replayedWithoutCatalog;

    public ListEngineClients(SimCluster cluster) {
        run = new SimEngines(cluster, this::program);
    }

    private SimEngines.Program program() {
        Versions catalog = new Versions();
        ListEngine.Witness witness =
                (number, version, stampMicros) -> {
                    if (stampMicros - SKEW_MICROS
                            > leaseEndMicros.getOrDefault(number, Long.MAX_VALUE)) {
                        throw new IllegalStateException(
                                "write " + number + " runs after the end of its lease");
                    }
                    if (version > 0 && !catalog.has(version)) {
                        if (replayedWithoutCatalog == null) {
                            throw new IllegalStateException(
                                    "write " + number + " runs before its catalog");
                        }
                        replayedWithoutCatalog.add(number);
                    }
                };
        return new SimEngines.Program(
                ListEngine.engines(directory -> new ListEngine(directory, witness)), catalog);
    }

    /// A restore has brought these numbers to all vShards, and the first of them as a version.
    void restored(List<Long> numbers, long index) {
        Outcome applied =
                new Outcome.Applied(
                        GroupId.METADATA, LogPosition.ZERO, 0, Outcome.Served.WRITTEN, Bytes.EMPTY);
        numbers.forEach(number -> answered.add(new Answered(number, VShardSet.ALL, applied)));
        versions.add(new Version(numbers.getFirst(), index));
    }

    /// The indexes of the changes that a catalog lacks.
    Set<Long> indexesMissingIn(Versions catalog) {
        return versions.stream()
                .filter(one -> one.number() > 0 && !catalog.has(one.number()))
                .map(Version::index)
                .collect(Collectors.toSet());
    }

    /// Runs one operation.
    public void next(StoreProcess process) {
        long number = ++lastNumber;
        Version version = versions.getLast();
        required.put(number, version.number());
        Session session = run.sessionOf(process).requiring(version.index());
        VShardId vshard = run.random.pick(StoreDraws.VSHARDS);
        Bytes command = Bytes.wrap(ListEngine.command(number, version.number(), List.of(vshard)));
        Duration limit = Duration.ofMillis(run.random.pick(List.of(300, 3_000)));
        int dice = run.random.nextInt(20);
        if (dice < 3) {
            versions.add(
                    new Version(
                            number,
                            SimEngines.commit(
                                    process,
                                    new MetadataEntry.CatalogDdl(
                                            Bytes.utf8(Long.toString(number))))));
            run.count("changes of the catalog");
        } else if (dice < 5) {
            writeToAll(session, number, version);
        } else if (dice < 9) {
            note(
                    number,
                    vshard,
                    process.join(
                            underLease(
                                    process,
                                    number,
                                    lease -> session.under(lease).submit(vshard, command, limit))));
        } else {
            note(number, vshard, process.join(session.submit(vshard, command, limit)));
        }
    }

    /// Changes the catalog while one node's applier is stuck. Each group must still take a write
    /// that requires the change.
    public void writeBesideStuckApplier() {
        run.cluster.simulation().run(Duration.ofSeconds(2)); // until all links are up
        run.stopApplierOf(run.random.pick(run.nodes()));
        List<Outcome> outcomes = new ArrayList<>();
        run.spawn(process -> {
            long version = ++lastNumber;
            long index =
                    SimEngines.commit(
                            process,
                            new MetadataEntry.CatalogDdl(Bytes.utf8(Long.toString(version))));
            for (VShardId vshard : StoreDraws.VSHARDS) {
                long number = ++lastNumber;
                required.put(number, version);
                Bytes command = Bytes.wrap(ListEngine.command(number, version, List.of(vshard)));
                Session session = run.sessionOf(process).requiring(index);
                outcomes.add(
                        process.join(session.submit(vshard, command, Shards.DEFAULT_DEADLINE)));
                note(number, vshard, outcomes.getLast());
            }
        });
        run.cluster.await(
                "the writes",
                Duration.ofMinutes(2),
                () -> outcomes.size() == StoreDraws.VSHARDS.size() ? "" : "they wait");
        if (!outcomes.stream().allMatch(Outcome.Applied.class::isInstance)) {
            throw run.cluster.unsafe("one stuck applier stops writes: " + outcomes);
        }
        run.stopApplierOf(null);
    }

    private void note(long number, VShardId vshard, Outcome outcome) {
        answered.add(new Answered(number, VShardSet.of(List.of(vshard)), outcome));
        run.count(outcome instanceof Outcome.Applied ? "writes" : "failed writes");
    }

    private void writeToAll(Session session, long number, Version version) {
        Map<VShardSet, Outcome> outcomes =
                session.writeToAll(
                        some -> ListEngine.command(number, version.number(), some.toList()),
                        Duration.ofSeconds(3));
        if (outcomes.keySet().stream().mapToInt(VShardSet::size).sum() != VShardId.COUNT
                || !outcomes.keySet().stream()
                        .reduce(VShardSet.NONE, VShardSet::union)
                        .equals(VShardSet.ALL)) {
            throw run.cluster.unsafe("a write to all vShards has the outcomes " + outcomes);
        }
        outcomes.forEach((some, outcome) -> answered.add(new Answered(number, some, outcome)));
        run.count(
                outcomes.size() > 2 * run.cluster.config().groups()
                        ? "divided writes to all"
                        : "writes to all");
    }

    /// The holder closes the lease at once, or lets it expire.
    private CompletableFuture<Outcome> underLease(
            StoreProcess process,
            long number,
            Function<LeasedWrites, CompletableFuture<Outcome>> write) {
        long lifeNanos = LeasedWrites.SKEW_NANOS + run.random.nextLong(1_000_000_000L);
        long endNanos = process.nanos() + lifeNanos;
        LongSupplier now = run.cluster.simulation()::trueTimeMicros;
        leaseEndMicros.put(number, now.getAsLong() + lifeNanos / 1_000);
        LeasedWrites lease =
                new LeasedWrites(
                        () -> endNanos - process.nanos(),
                        () -> leaseEndMicros.merge(number, now.getAsLong(), Math::min));
        CompletableFuture<Outcome> outcome = write.apply(lease);
        if (run.random.nextBoolean()) {
            lease.close();
        }
        return outcome;
    }

    /// Checks that a vShard has no number twice, none that was rejected, and all that were applied
    /// up to a log time.
    void require(String what, VShardId vshard, List<Long> found, long untilMicros) {
        if (new HashSet<>(found).size() < found.size()) {
            throw run.cluster.unsafe(what + " has a number twice in " + vshard + ": " + found);
        }
        for (Answered write : answered) {
            boolean isWrong =
                    switch (write.outcome()) {
                        case Outcome.Applied applied ->
                                applied.stampMicros() <= untilMicros
                                        && !found.contains(write.number());
                        case Outcome.Rejected _ -> found.contains(write.number());
                        case Outcome.Unknown _ -> false;
                    };
            if (isWrong && write.vshards().contains(vshard.value())) {
                throw run.cluster.unsafe(
                        "%s has %s in %s, after %s".formatted(what, found, vshard, write));
            }
        }
    }

    static List<Long> read(StateMachine replica, VShardId vshard) {
        return ListEngine.numbers(
                replica.query(
                        Bytes.utf8(Integer.toString(vshard.value())),
                        new StateMachine.QueryContext(0, 0, 0, Long.MAX_VALUE)));
    }

    /// Ends the load, and checks all replicas.
    ///
    /// @return the numbers of each vShard
    public List<List<Long>> settle() {
        run.settle();
        run.requireEqualReplicas();
        List<List<Long>> all = new ArrayList<>();
        for (VShardId vshard : StoreDraws.VSHARDS) {
            all.add(read(new ClusterRest(run).owners(vshard).getFirst(), vshard));
            require("a replica", vshard, all.getLast(), Long.MAX_VALUE);
        }
        return all;
    }
}
