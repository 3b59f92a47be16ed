package dev.quorate.internal.kv.state;

import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.machine.RowMachine;
import dev.quorate.internal.storage.Disk;
import dev.quorate.types.GroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine of one group of the Redis store.
public final class KvStateMachine extends RowMachine {
    /// Opens the group's keys; see [RowMachine.Setup].
    public KvStateMachine(EngineReference engineReference, GroupId group, @Nullable Disk files) {
        this(new Setup(engineReference, group, files));
    }

    /// Opens the group's keys.
    public KvStateMachine(Setup setup) {
        super(setup, List.of(RedisProgram::new));
    }

    /// Steps that the last entry has left, if no query has followed it.
    long stepsLeft() {
        return keys().work().left();
    }
}
