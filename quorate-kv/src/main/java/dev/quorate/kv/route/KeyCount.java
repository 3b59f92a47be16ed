package dev.quorate.kv.route;

import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.kv.command.Reply;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.GroupState;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;

/// Counts the stored keys of some vShards, for `DBSIZE`. It reads counters, and visits only the
/// keys of vShards that are moving.
public final class KeyCount {
    /// The operation; its request is ignored.
    public static final GatherOperation<GroupState, Bytes, Long> OPERATION =
            GatherOperation.of(
                    "quorate.kv.count",
                    GroupState.class,
                    Formats.BYTES,
                    Formats.LONG,
                    KeyCount::count,
                    (_, left, right) -> left + right);

    private KeyCount() {}

    private static Long count(GroupState state, VShardSet mask, Bytes unused, Budget budget) {
        Bytes query = QueryCodec.encode(new KvQuery.Count(mask, mask.equals(state.readable())));
        return switch (ShardRoute.decode(state.machine().query(query, state.context()))) {
            case Reply.Int(long keys) -> keys;
            case Reply other -> throw new IllegalStateException("the store has replied " + other);
        };
    }
}
