package dev.quorate.kv.machine;

import dev.quorate.kv.engine.Engine;
import dev.quorate.kv.engine.EngineReference;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.kv.keyspace.Status;

/// The rows of a group at one moment.
///
/// @param engine keeps the engine open until the view is closed
public record FrozenRows(Rows rows, Status status, Engine.View view, EngineReference engine)
        implements AutoCloseable {
    @Override
    public void close() {
        view.close();
        engine.close();
    }
}
