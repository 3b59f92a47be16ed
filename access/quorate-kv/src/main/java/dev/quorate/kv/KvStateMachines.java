package dev.quorate.kv;

import dev.quorate.api.ReserveUser;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.kv.route.KeyCount;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.GrowingWrites;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kv.state.RedisProgram;
import dev.quorate.internal.kv.transaction.KeyLookup;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.RocksEngine;
import dev.quorate.internal.rows.engine.RocksMemory;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.machine.RowHost;
import dev.quorate.internal.rows.machine.RowProgram;
import dev.quorate.internal.rows.machine.RowStorage;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.QueryProvider;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Factory of the key–value state machines of a node. All of them share one engine.
///
/// Thread-safe. The engine is closed with the last user, which is either this factory or a state
/// machine, so that a busy lane never uses a closed engine.
public final class KvStateMachines
        implements StateMachineFactory, QueryProvider, RowHost, AutoCloseable {
    private final RowStorage storage;

    private KvStateMachines(RowStorage storage) {
        this.storage = storage;
    }

    /// Keeps state in RocksDB, in `directory`, which no other process may use. RocksDB takes 256
    /// MiB of memory beside the heap.
    ///
    /// @throws dev.quorate.internal.rows.engine.EngineFailure if the store cannot be opened
    public static KvStateMachines rocks(Path directory) {
        return new KvStateMachines(RowStorage.of(RocksEngine.open(directory)));
    }

    /// Like [#rocks(Path)], with this much memory beside the heap for RocksDB's block cache and
    /// memtables.
    ///
    /// @throws IllegalArgumentException if it is less than 16 MiB
    public static KvStateMachines rocks(Path directory, long memoryBytes) {
        Engine engine = RocksEngine.open(directory, RocksMemory.of(memoryBytes));
        return new KvStateMachines(RowStorage.of(engine));
    }

    /// Keeps state on the heap, and a copy of each group in a file in `directory`. A file is
    /// rewritten when the amount of changes reaches about its size; after a restart the log is
    /// replayed from there.
    ///
    /// @throws Disk.StorageFailure if another process uses the directory
    public static KvStateMachines memory(Path directory) {
        return new KvStateMachines(RowStorage.memory(directory));
    }

    /// Keeps state on the heap only. A restarted node replays its whole log, which must therefore
    /// never be compacted.
    public static KvStateMachines memory() {
        return new KvStateMachines(RowStorage.of(new MemoryEngine()));
    }

    @Override
    public StateMachine open(GroupId group) {
        return storage.open(group, KvStateMachine::new);
    }

    @Override
    public RowStorage storage() {
        return storage;
    }

    @Override
    public RowProgram program(Keyspace keys) {
        return new RedisProgram(keys);
    }

    /// Opens the durable state of a group. What is applied to it is lost when it is closed; it must
    /// not be flushed.
    public StateMachine scratch(GroupId group) {
        return new KvStateMachine(storage.scratch(group));
    }

    @Override
    public List<QueryFunction<?, ?>> functions() {
        return List.of(KeyCount.OPERATION, KeyLookup.OPERATION);
    }

    /// A numeric property of RocksDB, such as `rocksdb.block-cache-usage`; empty with another
    /// engine.
    public OptionalLong property(String name) {
        return storage.engine().property(name);
    }

    @Override
    public boolean mayChangeThreads() {
        return true;
    }

    @Override
    public int versionOf(Bytes command) {
        return DataRequests.versionOf(command);
    }

    @Override
    public Optional<ReserveUser> reserveUser() {
        return Optional.of(
                new ReserveUser() {
                    @Override
                    public boolean mayGrow(Bytes command) {
                        return GrowingWrites.includes(command);
                    }

                    @Override
                    public void reclaimSpace(long freeBytes) {
                        storage.engine().reclaimSpace(freeBytes);
                    }
                });
    }

    @Override
    public List<Long> storedBytes(GroupId group, List<VShardId> vshards) {
        return storage.storedBytes(group, vshards);
    }

    @Override
    public void discard(GroupId group) {
        storage.discard(group);
    }

    @Override
    public boolean hasOwnRouting() {
        return true;
    }

    @Override
    public Optional<List<GroupId>> storedGroups() {
        return Optional.of(storage.groups());
    }

    @Override
    public void keepOnly(List<GroupId> hosted) {
        storage.keepOnly(hosted);
    }

    @Override
    public void close() {
        storage.close();
    }
}
