package dev.quorate.internal.engine;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The engines of stopped nodes. A recovery works on copies of their files. Not thread-safe.
public final class StoppedEngines implements StoppedMachines {
    private final EngineProgram program;
    private final Optional<Catalog.Listener> listener;
    private final Map<EngineDirectories, EngineMachine> copies = new LinkedHashMap<>();

    public StoppedEngines(EngineProgram program, Optional<Catalog.Listener> listener) {
        this.program = program;
        this.listener = listener;
    }

    @Override
    public Optional<Catalog.Listener> listener() {
        return listener;
    }

    @Override
    public StateMachine scratch(QuorateConfig config, GroupId group) {
        Path engines = new NodeDirectory(config.directory()).engine();
        EngineDirectories own = EngineDirectories.of(engines, group);
        return open(
                group,
                own.using(() ->
                        Files.createTempDirectory(
                                Files.createDirectories(engines), EngineDirectories.SCRATCH)),
                own::copyTo);
    }

    @Override
    public StateMachine blank(GroupId group) {
        try {
            return open(group, Files.createTempDirectory("quorate-engine-"), _ -> {});
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private StateMachine open(GroupId group, Path directory, Consumer<EngineDirectories> fill) {
        // the disk need not have room for the copies that were closed
        release(EngineMachine::isClosed);
        EngineDirectories files = new EngineDirectories(directory);
        try {
            fill.accept(files);
            EngineMachine machine = new EngineMachine(program, group, files, new AtomicLong());
            copies.put(files, machine);
            return machine;
        } catch (RuntimeException failure) {
            files.delete(directory);
            throw failure;
        }
    }

    @Override
    public void release() {
        release(_ -> true);
    }

    private void release(Predicate<EngineMachine> which) {
        copies.entrySet()
                .removeIf(copy -> {
                    boolean isDue = which.test(copy.getValue());
                    if (isDue) {
                        copy.getValue().close();
                        copy.getKey().delete(copy.getKey().root());
                    }
                    return isDue;
                });
    }

    @Override
    public void discard(QuorateConfig config, GroupId group) {
        new EngineStorage(program, config.directory()).discard(group);
    }
}
