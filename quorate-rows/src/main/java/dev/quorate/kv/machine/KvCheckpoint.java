package dev.quorate.kv.machine;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.kv.engine.Engine;
import dev.quorate.kv.engine.EngineReference;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.kv.transfer.SnapshotRows;

/// The rows of a group at one moment. Keeps a view of the engine open until it is closed.
final class KvCheckpoint implements Checkpoint {
    private final EngineReference engineReference;
    private final Engine.View view;
    private final Rows rows;

    /// @param engineReference keeps the engine open; closed together with the view
    KvCheckpoint(EngineReference engineReference, Engine.View view, Rows rows) {
        this.engineReference = engineReference;
        this.view = view;
        this.rows = rows;
    }

    @Override
    public void writeTo(SnapshotWriter out) {
        SnapshotRows.RowWriter writer = new SnapshotRows.RowWriter(out);
        view.scan(
                rows.first(),
                rows.end(),
                (row, value) -> {
                    writer.row(Rows.suffix(row), value);
                    return true;
                });
        writer.end();
    }

    @Override
    public void close() {
        view.close();
        engineReference.close();
    }
}
