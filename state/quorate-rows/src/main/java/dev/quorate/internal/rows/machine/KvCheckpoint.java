package dev.quorate.internal.rows.machine;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.transfer.SnapshotRows;

/// The rows of a group at one moment. Keeps a view of the engine open until it is closed.
public record KvCheckpoint(FrozenRows frozen) implements Checkpoint {

    @Override
    public void writeTo(SnapshotWriter out) {
        SnapshotRows.RowWriter writer = new SnapshotRows.RowWriter(out);
        frozen.view()
                .scan(
                        frozen.rows().first(),
                        frozen.rows().end(),
                        (row, value) -> {
                            writer.row(Rows.suffix(row), value);
                            return true;
                        });
        writer.end();
    }

    @Override
    public void close() {
        frozen.close();
    }
}
