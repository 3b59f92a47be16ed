package dev.quorate.tables.store;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.internal.tables.store.RowWalk;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies a moving vShard: its rows at the start, and then the changes since, in their order.
final class TablesCopy implements ShardedStateMachine.Copy {
    /// With more pending changes, writers are paused until the copy has caught up.
    private static final long BEHIND_BYTES = 4 << 20;

    final VShardId vshard;
    private final FrozenTables start;
    private final ShardedStateMachine.Copy services;
    private final Consumer<TablesCopy> onClose;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private long pendingBytes;
    private @Nullable RowWalk walk;

    private record Pending(List<TableChange> changes, int bytes) {}

    TablesCopy(
            VShardId vshard,
            FrozenTables start,
            ShardedStateMachine.Copy services,
            Consumer<TablesCopy> onClose) {
        this.vshard = vshard;
        this.start = start;
        this.services = services;
        this.onClose = onClose;
    }

    /// Records an applied command of the vShard.
    void changed(List<TableChange> changes, int bytes) {
        pending.add(new Pending(changes, bytes));
        pendingBytes += bytes;
    }

    @Override
    public void belongsTo(ShardedStateMachine.Move move) {
        services.belongsTo(move);
    }

    @Override
    public boolean isBehind() {
        return pendingBytes > BEHIND_BYTES || services.isBehind();
    }

    @Override
    public ShardedStateMachine.Piece next(int bytesMax) {
        List<TableChange> changes = new ArrayList<>();
        if (walk == null) {
            walk = start.rowsOf(vshard);
            changes.addAll(start.rulesOf(vshard));
        }
        changes.addAll(RowWalk.puts(walk.next(bytesMax)));
        for (long bytes = changes.isEmpty() ? 0 : bytesMax;
                walk.hasEnded() && bytes < bytesMax && !pending.isEmpty(); ) {
            Pending next = pending.remove();
            changes.addAll(next.changes());
            bytes += next.bytes();
            pendingBytes -= next.bytes();
        }
        if (!walk.hasEnded() || !pending.isEmpty()) {
            return new ShardedStateMachine.Piece(
                    FrozenTables.piece(Bytes.EMPTY, changes), /* isLast= */ false);
        }
        ShardedStateMachine.Piece rest = services.next(bytesMax);
        return new ShardedStateMachine.Piece(
                FrozenTables.piece(rest.content(), changes), rest.isLast());
    }

    @Override
    public void close() {
        onClose.accept(this);
        services.close();
        start.view().close();
    }
}
