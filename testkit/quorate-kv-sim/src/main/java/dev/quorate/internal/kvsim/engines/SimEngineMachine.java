package dev.quorate.internal.kvsim.engines;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.engine.RowEngines;
import dev.quorate.internal.engine.EngineMachine;
import dev.quorate.internal.engine.EngineStorage;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The production machine of an engine, with real files. A crash closes it without a commit.
final class SimEngineMachine implements StoredMachine, ShardedStateMachine, HeldViews.Holder {
    private final SimEngines run;
    private final GroupId group;
    private final Path directory;
    private @Nullable RowEngines engines;
    private @Nullable EngineMachine open;
    private long appliedIndex;

    SimEngineMachine(SimEngines run, GroupId group, Path directory) {
        this.run = run;
        this.group = group;
        this.directory = directory;
    }

    private EngineStorage storage() {
        return (EngineStorage)
                Objects.requireNonNullElse(engines, run.stopped.engines()).in(directory);
    }

    private EngineMachine machine() {
        if (open == null) {
            open = storage().open(group);
            run.opened.add(this);
        }
        return open;
    }

    @Override
    public void openedOn(NodeId node) {
        close();
        engines = run.enginesOf(node);
    }

    @Override
    public StoredMachine crashed(Prng random) {
        close();
        return new SimEngineMachine(run, group, directory);
    }

    @Override
    public StoredMachine copy() {
        SimEngineMachine copy = run.newMachine(group);
        storage().copyTo(copy.storage(), group);
        return copy;
    }

    @Override
    public Copy copy(VShardId vshard) {
        return machine().copy(vshard);
    }

    @Override
    public boolean hasToLose() {
        return appliedIndex > durableApplied();
    }

    @Override
    public long stateHash() {
        return StoredRows.of(this).hash();
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        try {
            List<Bytes> results = machine().apply(commands);
            commands.forEach(one -> run.use(vshardsOf(one.command())));
            appliedIndex = commands.getLast().index();
            return results;
        } catch (RuntimeException failure) {
            run.fail("the engine of " + group + " has failed", failure);
            throw failure;
        }
    }

    @Override
    public void close() {
        if (open != null) {
            open.close();
            open = null;
            run.opened.remove(this);
        }
    }

    @Override
    public void destroy() {
        machine().destroy();
        close();
    }

    @Override
    public long durableApplied() {
        return machine().durableApplied();
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        return machine().query(query, context);
    }

    @Override
    public void holdViewsIn(HeldViews views) {
        machine().holdViewsIn(views);
    }

    @Override
    public List<Remembered> remembered() {
        return machine().remembered();
    }

    @Override
    public StateScan scan() {
        return machine().scan();
    }

    @Override
    public Checkpoint checkpoint() {
        return machine().checkpoint();
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        machine().restore(index, in);
    }

    @Override
    public void flush() {
        machine().flush();
    }

    @Override
    public List<VShardId> vshardsOf(Bytes command) {
        return machine().vshardsOf(command);
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        return machine().vshardsOfQuery(query);
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return machine().loading(piece, results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return machine().removing(vshard);
    }

    @Override
    public List<String> backupFormats() {
        return machine().backupFormats();
    }
}
