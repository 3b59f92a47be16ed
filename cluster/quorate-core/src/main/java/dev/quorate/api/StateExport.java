package dev.quorate.api;

import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.Iterator;

/// An immutable view of a machine's state, from which a backup is written
/// ([ShardedStateMachine#openExport]). Used on the machine's lane, between its commands.
public interface StateExport extends AutoCloseable {
    /// The number of keys, or an estimate. It is 0 exactly if the machine has no data, which a
    /// restore requires. Must be cheap.
    long keys();

    /// The data of a vShard, as pieces for [ShardedStateMachine#loading]. Several vShards are read
    /// at a time, and one may be read again.
    ///
    /// @param bytesMax approximate size of a piece
    Iterator<Bytes> pieces(VShardId vshard, int bytesMax);

    /// Pieces with the data that cannot be divided by vShard. If there are any, they are restored
    /// only into a group with the same vShards, before any of these serves.
    default Iterator<Bytes> undivided() {
        return Collections.emptyIterator();
    }

    /// Releases the view.
    @Override
    default void close() {}
}
