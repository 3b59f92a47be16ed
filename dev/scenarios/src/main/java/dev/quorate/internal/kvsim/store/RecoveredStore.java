package dev.quorate.internal.kvsim.store;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.ShardHistory;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Compares the report of a recovery with the keys that the store has afterwards.
public final class RecoveredStore implements Disaster.Judge {
    private final SimStore store;
    private final SimCluster cluster;

    /// Entries that no replica had applied before the disaster.
    private final List<StoreOracle.Effect> tails = new ArrayList<>();

    public RecoveredStore(SimStore store) {
        this.store = store;
        cluster = store.cluster;
    }

    @Override
    public RecoveryDecision decide(Survivors survivors) {
        store.oracle.divert(tails::add);
        return Disaster.decide(survivors);
    }

    /// The vShard holds an earlier state of the model, with all writes up to the reported time. The
    /// model continues from it.
    @Override
    public void verify(VShardId vshard, long certainMicros, StateMachine replica) {
        store.oracle.divert(null);
        long micros = store.oracle.laterMicros();
        List<RedisCall> reads = store.commands.whole(vshard);
        List<String> found = store.oracle.direct.read(replica, reads, micros);
        ShardHistory history = store.oracle.history(vshard);
        for (ShardHistory.State state : history.from(0).reversed()) {
            for (ShardHistory.State candidate : withTails(vshard, state)) {
                if (candidate.replies(reads, micros).equals(found)) {
                    history.add(new ShardHistory.State(candidate.keys(), 0));
                    history.acknowledged = history.version();
                    return;
                }
            }
            if (state.stampMicros() <= certainMicros) {
                break;
            }
        }
        throw cluster.unsafe(
                "after the recovery %s should have all writes up to log time %d, but holds %s; the model has %s"
                        .formatted(vshard, certainMicros, found, history.latest()));
    }

    /// A state, and that state followed by the entries that the recovery has committed in one
    /// group.
    private List<ShardHistory.State> withTails(VShardId vshard, ShardHistory.State state) {
        Map<GroupId, ShardHistory.State> extended = new TreeMap<>();
        for (StoreOracle.Effect effect : tails) {
            if (effect.vshard().equals(vshard)) {
                extended.put(
                        effect.group(), effect.after(extended.getOrDefault(effect.group(), state)));
            }
        }
        return Stream.concat(extended.values().stream(), Stream.of(state)).toList();
    }
}
