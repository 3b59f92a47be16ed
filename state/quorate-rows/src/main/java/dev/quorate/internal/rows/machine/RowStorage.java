package dev.quorate.internal.rows.machine;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.ScratchEngine;
import dev.quorate.internal.rows.keyspace.Generations;
import dev.quorate.internal.rows.transfer.StateFile;
import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The engine that all [RowMachine]s of a node share.
///
/// Thread-safe. The engine is closed with its last user, which is either this object or a machine,
/// so that a busy lane never uses a closed engine.
public final class RowStorage implements AutoCloseable {
    private static final long SCRATCH_BUFFER_BYTES = 256 << 10;

    private final EngineReference reference;
    private final @Nullable Disk files;

    private RowStorage(EngineReference reference, @Nullable Disk files) {
        this.reference = reference;
        this.files = files;
    }

    /// Uses an engine that needs no state files.
    public static RowStorage of(Engine engine) {
        return new RowStorage(EngineReference.first(engine), null);
    }

    /// Keeps rows on the heap, and a copy of each group in a file.
    public static RowStorage memory(Path directory) {
        // a file whose write failed is deleted; its group is restored by a snapshot
        FileDisk files = FileDisk.ofReplaceable(directory);
        return new RowStorage(EngineReference.first(new MemoryEngine(), files::close), files);
    }

    public Engine engine() {
        return reference.engine();
    }

    /// Opens the machine of a group.
    public <M extends RowMachine> M open(GroupId group, Function<RowMachine.Setup, M> machine) {
        EngineReference own = reference.another();
        try {
            return machine.apply(new RowMachine.Setup(own, group, files));
        } catch (RuntimeException e) {
            own.close();
            throw e;
        }
    }

    /// The durable state of a group, for a machine whose changes are lost when it is closed.
    public RowMachine.Setup scratch(GroupId group) {
        Engine scratch = engine().persistent() ? new ScratchEngine(engine()) : new MemoryEngine();
        return new RowMachine.Setup(
                EngineReference.first(scratch, () -> {}, SCRATCH_BUFFER_BYTES), group, files);
    }

    /// Approximate sizes of stored vShards, in their order; empty if the engine does not know them.
    public List<Long> storedBytes(GroupId group, List<VShardId> vshards) {
        return new Generations(engine(), group).current().sizes(engine(), vshards);
    }

    /// Removes the state of a group, durably; no machine of the group may be open.
    public void discard(GroupId group) {
        if (files != null) {
            new StateFile(files, group).delete();
        }
        Generations.removeAll(engine(), group);
    }

    /// See [Engine#purge].
    public void purge() {
        engine().purge();
    }

    /// The groups that have a state.
    public List<GroupId> groups() {
        return List.copyOf(files == null ? Generations.groups(engine()) : StateFile.groups(files));
    }

    /// Discards all other groups.
    public void keepOnly(List<GroupId> hosted) {
        for (GroupId group : groups()) {
            if (!hosted.contains(group)) {
                discard(group);
            }
        }
    }

    @Override
    public void close() {
        reference.close();
    }
}
