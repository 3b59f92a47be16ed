package dev.quorate.internal.rows.machine;

import dev.quorate.internal.rows.keyspace.KeptRows;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.transfer.ShardRows;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import org.jspecify.annotations.Nullable;

/// Keys and entities as the target of a move's commands.
///
/// @param removedMax rows that one command removes
/// @param archived see [#arrivesArchived]
record MovedKeys(Keyspace keys, int removedMax, Runnable archived) implements ShardRows.Target {
    @Override
    public void load(Bytes suffix, @Nullable Bytes value) {
        keys.load(suffix, value);
    }

    @Override
    public boolean remove(VShardId vshard) {
        keys.changes().removed(vshard);
        return keys.removeShard(vshard, removedMax);
    }

    @Override
    public KeptRows kept() {
        return keys.kept();
    }

    @Override
    public KeyChanges history() {
        return keys.changes();
    }

    @Override
    public void arrivesArchived() {
        archived.run();
    }
}
