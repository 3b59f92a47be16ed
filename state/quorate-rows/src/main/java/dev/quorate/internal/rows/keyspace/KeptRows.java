package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// The results that a group keeps for its sessions, moves and locks. Not thread-safe.
public final class KeptRows {
    private final RowSource engine;
    private final Rows rows;
    private final Supplier<WriteSet> pending;

    public KeptRows(RowSource engine, Rows rows, Supplier<WriteSet> pending) {
        this.engine = engine;
        this.rows = rows;
        this.pending = pending;
    }

    /// Stores a result that a client may request again.
    public void remember(Bytes name, Bytes result) {
        pending.get().put(rows.remembered(name), result);
    }

    public void forget(Bytes name) {
        pending.get().remove(rows.remembered(name));
    }

    /// All stored results, as far as they are written.
    public List<Remembered> all() {
        List<Remembered> all = new ArrayList<>();
        engine.scan(
                rows.rememberedFrom(),
                rows.rememberedEnd(),
                (row, result) -> all.add(new Remembered(Rows.nameOf(row), result)));
        return all;
    }

    /// Visits the records of vShards that have moved, each with the result of its last step.
    public void visitShardRows(BiConsumer<ShardRow, Bytes> visitor) {
        engine.scan(
                rows.remembered(Bytes.wrap(new byte[] {(byte) Prefixes.OfEntry.MOVE.code()})),
                rows.remembered(Bytes.wrap(new byte[] {(byte) (Prefixes.OfEntry.MOVE.code() + 1)})),
                (row, result) -> {
                    Bytes name = Rows.nameOf(row);
                    if (ShardRow.isOne(name)) {
                        visitor.accept(ShardRow.of(name), result);
                    }
                    return true;
                });
    }
}
