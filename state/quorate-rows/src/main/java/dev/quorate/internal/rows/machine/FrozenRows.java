package dev.quorate.internal.rows.machine;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.keyspace.Status;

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
