package dev.quorate.internal.rows.machine;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.types.GroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// The rows of stopped nodes, for a recovery. Not thread-safe.
public final class StoppedRows implements StoppedMachines {
    private final Function<QuorateConfig, RowStorage> opener;
    private final Function<RowMachine.Setup, RowMachine> machines;
    private final Map<QuorateConfig, RowStorage> open = new HashMap<>();

    /// @param machines replays the logs
    public StoppedRows(
            Function<QuorateConfig, RowStorage> opener,
            Function<RowMachine.Setup, RowMachine> machines) {
        this.opener = opener;
        this.machines = machines;
    }

    @Override
    public StateMachine scratch(QuorateConfig config, GroupId group) {
        return machines.apply(open.computeIfAbsent(config, opener).scratch(group));
    }

    @Override
    public StateMachine blank(GroupId group) {
        try (RowStorage empty = RowStorage.of(new MemoryEngine())) {
            return machines.apply(empty.scratch(group));
        }
    }

    @Override
    public void release() {
        open.values().forEach(RowStorage::close);
        open.clear();
    }

    @Override
    public void discard(QuorateConfig config, GroupId group) {
        try (RowStorage storage = opener.apply(config)) {
            storage.discard(group);
        }
    }
}
