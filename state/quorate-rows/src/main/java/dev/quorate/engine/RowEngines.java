package dev.quorate.engine;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.engine.EngineProgram;
import dev.quorate.internal.engine.EngineStorage;
import dev.quorate.internal.engine.StoppedEngines;
import dev.quorate.internal.node.directory.DirectoryMachines;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What the groups of a cluster run if its data is in a [RowEngine]. Pass it to
/// [dev.quorate.node.QuorateBuilder#machines].
///
/// Each group gets a directory below `engine/` in its node's directory. Quorate creates, replaces
/// and deletes these, and copies them for `quorate recover`. Immutable.
public final class RowEngines implements StateMachineFactory, DirectoryMachines {
    private final EngineProgram program;

    private RowEngines(EngineProgram program) {
        this.program = program;
    }

    /// Opens an engine.
    public interface Opener {
        /// Opens the last commit in a directory, which is empty at first. All files must lie in it,
        /// and must not depend on its name.
        RowEngine open(Path directory) throws Exception;
    }

    /// Names the vShards that a command or query uses, such as [dev.quorate.types.KeySlot#vshardOf]
    /// of its key. It runs only while one group has all of them.
    public interface Router {
        /// Depends on the request alone, and is fast. Called on any thread.
        ///
        /// @throws RuntimeException if the request is invalid: it is rejected before it reaches a
        ///   log
        List<VShardId> vshardsOf(Bytes request);
    }

    /// Describes an engine.
    ///
    /// @param format names the encoding of its rows. A backup is restored only with the same name
    public static RowEngines of(String format, Router commands, Router queries, Opener opener) {
        return new RowEngines(new EngineProgram(format, commands, queries, opener));
    }

    /// The machines in a node's directory, as that node uses them. For tests, such as
    /// `StateMachineContract`.
    @Override
    public StateMachineFactory in(Path nodeDirectory) {
        return new EngineStorage(program, nodeDirectory);
    }

    /// The machines for `quorate recover`, which also accepts a field with this object itself.
    public StoppedMachines stopped() {
        return new StoppedEngines(program, Optional.empty());
    }

    /// Like [#stopped()], for commands that need the catalog.
    ///
    /// @param listener the one that these engines use; it must be new
    public StoppedMachines stopped(Catalog.Listener listener) {
        return new StoppedEngines(program, Optional.of(listener));
    }

    @Override
    public int versionOf(Bytes command) {
        return program.versionOf(command);
    }

    @Override
    public StateMachine open(GroupId group) {
        throw new IllegalStateException(
                "these engines have no directory: start a node with them, or call in(directory)");
    }
}
