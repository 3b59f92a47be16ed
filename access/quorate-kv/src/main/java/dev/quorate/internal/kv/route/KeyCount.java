package dev.quorate.internal.kv.route;

import dev.quorate.internal.kv.command.DatabaseSizes;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.views.GroupState;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardSet;
import java.util.Objects;

/// Counts the stored keys of some vShards, for `DBSIZE`. It reads counters, and visits only the
/// keys of vShards that are moving.
public final class KeyCount {
    /// The operation; its request is 1 to estimate the keys that expire, otherwise 0.
    public static final GatherOperation<GroupState, Long, DatabaseSizes> OPERATION =
            GatherOperation.of(
                    "quorate.kv.count",
                    GroupState.class,
                    Formats.LONG,
                    Formats.of(
                            (out, sizes) -> Formats.writeAll(out, sizes.numbers(), out::i64),
                            in -> new DatabaseSizes(Formats.readAll(in, BytesReader::i64))),
                    KeyCount::count,
                    (_, left, right) -> left.plus(right));

    private KeyCount() {}

    private static DatabaseSizes count(
            GroupState state, VShardSet mask, Long withExpiring, Budget budget) {
        Bytes query =
                QueryCodec.encode(
                        new KvQuery.Count(mask, mask.equals(state.readable()), withExpiring == 1));
        Reply reply = ShardRoute.decode(state.machine().query(query, state.context()));
        return Objects.requireNonNull(DatabaseSizes.of(reply), reply::toString);
    }
}
