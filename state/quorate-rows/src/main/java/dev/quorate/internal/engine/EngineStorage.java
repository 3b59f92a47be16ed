package dev.quorate.internal.engine;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// The engines of one node. Thread-safe.
public final class EngineStorage implements StateMachineFactory {
    private final EngineProgram program;
    private final Path root;
    private final AtomicLong recordedBytes = new AtomicLong();

    public EngineStorage(EngineProgram program, Path nodeDirectory) {
        this.program = program;
        root = new NodeDirectory(nodeDirectory).engine();
    }

    @Override
    public EngineMachine open(GroupId group) {
        return new EngineMachine(program, group, EngineDirectories.of(root, group), recordedBytes);
    }

    /// Copies the files of a group, as a crash would leave them. Its engine must be idle.
    public void copyTo(EngineStorage target, GroupId group) {
        EngineDirectories.of(root, group).copyTo(EngineDirectories.of(target.root, group));
    }

    @Override
    public int versionOf(Bytes command) {
        return program.versionOf(command);
    }

    @Override
    public Optional<List<GroupId>> storedGroups() {
        return Optional.of(EngineDirectories.groupsIn(root));
    }

    @Override
    public void discard(GroupId group) {
        EngineDirectories.of(root, group).remove();
    }

    @Override
    public void keepOnly(List<GroupId> hosted) {
        EngineDirectories.groupsIn(root).stream()
                .filter(group -> !hosted.contains(group))
                .forEach(this::discard);
        EngineDirectories.deleteLeftovers(root);
    }

    @Override
    public boolean mayChangeThreads() {
        return true;
    }
}
