package dev.quorate.entities;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.entity.Entity;
import dev.quorate.internal.entities.HostedEntities;
import dev.quorate.internal.entities.SampleStore;
import dev.quorate.internal.entities.TableHost;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.HandlerContext;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.RocksEngine;
import dev.quorate.internal.rows.engine.RocksMemory;
import dev.quorate.internal.rows.machine.RowHost;
import dev.quorate.internal.rows.machine.RowStorage;
import dev.quorate.internal.rows.machine.StoppedRows;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The entity types that a node hosts. Immutable, so several nodes of a JVM may share it.
///
/// ```java
/// Quorate node = Quorate.start(config, Entities.of(CUSTOMER, ORDER));
/// ```
///
/// The node keeps them in RocksDB in its directory, or on the heap if the setting `engine.kind` is
/// `memory`. Every node must host the same types. To add one, restart the nodes one by one with it:
/// its messages wait until all nodes have it.
public final class Entities implements StateMachineFactory, EntityHost.Unopened {
    private static final long STORE_BYTES_MIN = 16 << 20;

    private final SortedMap<String, EntityType> types;
    private final @Nullable RowHost store;

    private final Set<String> retired;
    private final List<DeclaredTable> tables;

    private Entities(
            SortedMap<String, EntityType> types,
            @Nullable RowHost store,
            Set<String> retired,
            List<DeclaredTable> tables) {
        this.tables = tables;
        this.retired = retired;
        this.types = types;
        this.store = store;
    }

    /// Hosts these types.
    public static Entities of(Entity<?>... hosted) {
        SortedMap<String, EntityType> types = new TreeMap<>();
        for (Entity<?> entity : hosted) {
            if (types.put(entity.name(), entity.type()) != null) {
                throw new IllegalArgumentException("there are two entities " + entity.name());
            }
        }
        return new Entities(Collections.unmodifiableSortedMap(types), null, Set.of(), List.of());
    }

    @Override
    public boolean hasOnlyEntities() {
        return store == null;
    }

    /// Hosts the Redis store, too. Both use its engine, and neither sees the keys of the other.
    ///
    /// @param redis the node's `KvStateMachines`, which the caller closes after the node
    /// @throws IllegalArgumentException for services, tables and other machines
    public Entities beside(StateMachineFactory redis) {
        if (!(redis instanceof RowHost rows)) {
            throw new IllegalArgumentException(
                    "entities can share a node only with KvStateMachines: host a service through a"
                            + " ServiceAdapter, and tables or other machines in another cluster");
        }
        return new Entities(types, rows, retired, tables);
    }

    /// States that a type of an earlier program was removed on purpose. Its entities stay until
    /// `quorate entity TYPE --delete-all` removes them.
    public Entities retire(String type) {
        if (types.containsKey(type)) {
            throw new IllegalArgumentException(
                    "entity " + type + " is hosted, and cannot be retired");
        }
        Set<String> all = new TreeSet<>(retired);
        all.add(type);
        return new Entities(types, store, Set.copyOf(all), tables);
    }

    /// Lets queries read entities as these tables, and keeps their indexes.
    ///
    /// @throws IllegalArgumentException if a table has a type that is not hosted, or the name of
    ///   another one
    public Entities with(DeclaredTable... added) {
        Entities next =
                new Entities(
                        types,
                        store,
                        retired,
                        Stream.concat(tables.stream(), Stream.of(added)).toList());
        next.hostTables().close();
        return next;
    }

    private TableHost hostTables() {
        return tables.isEmpty() ? TableHost.NONE : tables.getFirst().host(tables, types);
    }

    /// The entities of stopped nodes, for a recovery from Java. Their rows must be in `data` of
    /// each node's directory.
    public StoppedMachines stopped() {
        return new StoppedRows(Entities::storage, inMemory()::machine);
    }

    /// The entities outside of a node.
    public HostedEntities inMemory() {
        return new HostedEntities(
                types, retired, hostTables(), store, () -> RowStorage.of(new MemoryEngine()));
    }

    @Override
    public EntityHost openFor(QuorateConfig config) {
        NodeDirectory directory = new NodeDirectory(config.directory());
        Path states = directory.states();
        // the node also saves rows on the heap, until these have a file of their own
        if (store == null && hasFile(states, ".state") && !hasFile(directory.data(), "")) {
            throw new StartRefused(
                    states
                            + " has the states of services, and a node cannot change to entities."
                            + " Back up the cluster with its former program, and restore that into"
                            + " a new one that hosts a ServiceAdapter.");
        }
        HostedEntities host =
                new HostedEntities(types, retired, hostTables(), store, () -> storage(config));
        host.keepIndexesIn(directory.indexes());
        host.keepSamplesIn(SampleStore.in(directory.samples()));
        host.runIn(HandlerContext.STARTING);
        return host;
    }

    private static boolean hasFile(Path directory, String suffix) {
        try (Stream<Path> files =
                Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return files.anyMatch(file -> file.toString().endsWith(suffix));
        } catch (IOException failure) {
            throw new StartRefused(directory + " cannot be read: " + failure, failure);
        }
    }

    private static RowStorage storage(QuorateConfig config) {
        Path data = new NodeDirectory(config.directory()).data();
        try {
            Files.createDirectories(data);
        } catch (IOException failure) {
            throw new StartRefused(data + " cannot be created: " + failure, failure);
        }
        if (config.doors().engine().equals("memory")) {
            return RowStorage.memory(data);
        }
        OptionalLong memory = config.memoryBytes();
        return RowStorage.of(
                memory.isEmpty()
                        ? RocksEngine.open(data)
                        : RocksEngine.open(
                                data,
                                RocksMemory.of(Math.max(STORE_BYTES_MIN, memory.getAsLong() / 4))));
    }

    /// Refuses: only a node can open the machines, because they need its directory.
    @Override
    public StateMachine open(GroupId group) {
        throw new IllegalStateException(
                "pass Entities itself to Quorate.start, and not within another factory");
    }
}
