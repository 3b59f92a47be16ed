package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.BitSet;
import java.util.List;

/// Where a group may write without a command, as a timer does (rule K6). It follows the kept rows
/// of moves and backups. One lane owns it.
final class WritableShards {
    /// vShards that are frozen for a hand-over, arriving, or given away.
    private final BitSet closed = new BitSet();

    /// vShards of which a move assumes that they do not change. The next tick ends that.
    private final BitSet marked = new BitSet();

    private long pausedUntilMicros;
    private long changes;

    WritableShards(List<Remembered> kept) {
        kept.forEach(result -> follow(result.name(), /* exists= */ true));
    }

    /// Counts the changes of the closed vShards.
    long changes() {
        return changes;
    }

    /// A kept row was stored or removed.
    void follow(Bytes name, boolean exists) {
        if (!ShardRow.isOne(name)) {
            return;
        }
        ShardRow row = ShardRow.of(name);
        switch (row.state()) {
            case FROZEN, AWAY, RECEIVING -> {
                closed.set(row.vshard().value(), exists);
                changes++;
            }
            case UNCHANGED -> marked.set(row.vshard().value(), exists);
            case PAUSED -> pausedUntilMicros = exists ? row.stampMicros() : 0;
            case OWNED -> {}
        }
    }

    boolean isClosed(int slot) {
        return closed.get(slot / KeySlot.PER_VSHARD);
    }

    boolean hasMarks() {
        return !marked.isEmpty();
    }

    /// Log time until which a backup has stopped all writes.
    long pausedUntilMicros() {
        return pausedUntilMicros;
    }
}
