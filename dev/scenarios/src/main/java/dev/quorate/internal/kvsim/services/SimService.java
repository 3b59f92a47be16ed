package dev.quorate.internal.kvsim.services;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A service on a simulated cluster, and the history of its clients. Each write is a new number, in
/// a list of [NumberLists] or in the catalog.
public final class SimService extends SimProgram {
    private static final Duration DEADLINE = Duration.ofSeconds(1);

    /// An acknowledged write.
    ///
    /// @param vshard null for the catalog
    /// @param lastSent writes with higher numbers were sent after the acknowledgement
    public record Acknowledged(
            @Nullable VShardId vshard, long number, long lastSent, long stampMicros) {}

    public final boolean isMovable;
    final Services services;
    final List<Acknowledged> acknowledged = new ArrayList<>();
    public long lastSent;

    private final List<StoreProcess> waiting = new ArrayList<>();
    private long starts;

    public SimService(SimCluster cluster) {
        super(cluster);
        isMovable = random.chance(0.6);
        services = NumberLists.services(isMovable);
    }

    /// @param movable services whose states can move
    public SimService(SimCluster cluster, Services movable) {
        super(cluster);
        isMovable = true;
        services = movable;
    }

    @Override
    public void prepare(StoreProcess process) {
        if (ports != null) {
            starts++;
            register(
                    process,
                    process.node.startServices(starts, services),
                    starts,
                    services,
                    () -> {});
        }
    }

    public void write() {
        send(random.pick(StoreDraws.VSHARDS), ++lastSent);
    }

    public void changeCatalog() {
        send(null, ++lastSent);
    }

    static Bytes catalogChange(long number) {
        return MetadataCodec.encode(
                new MetadataEntry.CatalogDdl(Bytes.utf8(Long.toString(number))));
    }

    void send(@Nullable VShardId vshard, long number) {
        StoreProcess process = anyProcess();
        if (process == null) {
            return;
        }
        waiting.add(process);
        CompletableFuture<Outcome> reply =
                vshard == null
                        ? process.node
                                .group(GroupId.METADATA)
                                .submit(catalogChange(number), DEADLINE, Reach.FORWARD)
                        : process.node
                                .shards()
                                .submit(
                                        vshard,
                                        NumberLists.request(vshard, number),
                                        DEADLINE,
                                        Reach.FORWARD);
        var _ =
                reply.thenAccept(outcome -> {
                    waiting.remove(process);
                    if (outcome instanceof Outcome.Applied applied) {
                        acknowledged.add(
                                new Acknowledged(vshard, number, lastSent, applied.stampMicros()));
                    }
                });
    }

    /// Runs a blocking operation on any node, unless two are running.
    @Override
    public void operate(Consumer<StoreProcess> operation) {
        StoreProcess process = anyProcess();
        if (process == null || operations > 1) {
            return;
        }
        operations++;
        process.spawn(() -> {
            try {
                operation.accept(process);
            } catch (BackupCut.Failed failed) {
                cluster.event("an operation on " + process.id + " failed: " + failed.getMessage());
                process.sleep(50_000_000);
            } finally {
                operations--;
            }
        });
    }

    /// Checks that a list has no number twice, and the chosen writes to its vShard.
    public void requireWrites(
            String what,
            @Nullable VShardId vshard,
            List<Long> found,
            Predicate<Acknowledged> chosen) {
        Set<Long> numbers = new TreeSet<>(found);
        if (numbers.size() < found.size()) {
            throw cluster.unsafe(what + " has a write twice: " + found);
        }
        for (Acknowledged write : acknowledged) {
            if (Objects.equals(write.vshard(), vshard)
                    && chosen.test(write)
                    && !numbers.contains(write.number())) {
                throw cluster.unsafe(what + " lacks " + write + ": " + found);
            }
        }
    }

    @Override
    public int inFlight() {
        return waiting.size() + operations;
    }

    @Override
    public void receive() {
        waiting.removeIf(process -> !process.isUp());
    }

    @Override
    public StoredMachine create(GroupId group) {
        return StoredMachine.of(services, group);
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        StoredMachine machine = create(new GroupId(1));
        machine.restore(1, new ByteArrayInputStream(snapshot.toByteArray())::read);
        return machine.stateHash();
    }

    @Override
    public int versionOf(Bytes command) {
        return services.versionOf(command);
    }
}
