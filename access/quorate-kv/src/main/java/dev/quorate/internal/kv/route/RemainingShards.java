package dev.quorate.internal.kv.route;

import dev.quorate.internal.gather.OutstandingShards;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// The vShards that a command on all keys has not covered yet. Each retry groups them by their
/// present owners, so the command makes progress while vShards move. Thread-safe.
public final class RemainingShards {
    private static final int PARTS_MAX = 16;

    private final OutstandingShards outstanding = new OutstandingShards(VShardSet.ALL);
    private int parts = 1;

    /// The requests of the next attempt. A group refuses a whole request if one of its vShards is
    /// moving, so each retry divides them further.
    ///
    /// @param groups the vShards of each group
    public synchronized List<VShardSet> next(List<VShardSet> groups) {
        List<VShardSet> requests = new ArrayList<>();
        for (VShardSet group : groups) {
            int[] left = group.intersection(outstanding.left()).toBitSet().stream().toArray();
            int size = Math.ceilDiv(left.length, parts);
            for (int from = 0; from < left.length; from += size) {
                BitSet part = new BitSet();
                Arrays.stream(left, from, Math.min(left.length, from + size)).forEach(part::set);
                requests.add(VShardSet.of(part));
            }
        }
        parts = Math.min(PARTS_MAX, 2 * parts);
        return requests;
    }

    /// Records vShards as covered, unless their reply is an error.
    public synchronized Reply ended(VShardSet vshards, Reply reply) {
        if (!(reply instanceof Reply.AnyError)) {
            var _ = outstanding.accept(vshards);
        }
        return reply;
    }
}
