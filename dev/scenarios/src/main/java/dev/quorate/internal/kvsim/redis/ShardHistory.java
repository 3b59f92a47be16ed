package dev.quorate.internal.kvsim.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// All states that the model of one vShard has had. Their numbers, from 0 on, are called versions.
public final class ShardHistory {
    /// The keys after a write with this log time.
    public record State(Map<String, RedisModel.Value> keys, long stampMicros) {
        public String reply(RedisCall read, long atMicros) {
            return new RedisModel(keys, atMicros).execute(read.commands());
        }

        public List<String> replies(List<RedisCall> reads, long atMicros) {
            return reads.stream().map(read -> reply(read, atMicros)).toList();
        }
    }

    private final List<State> states = new ArrayList<>(List.of(new State(Map.of(), 0)));

    /// The latest version that a client has seen: later calls must include it.
    public int acknowledged;

    /// The version after the latest `FLUSHALL`.
    public int cleared;

    public int version() {
        return states.size() - 1;
    }

    public State latest() {
        return states.getLast();
    }

    /// The states from a version on.
    public List<State> from(int version) {
        return states.subList(version, states.size());
    }

    public void add(State next) {
        states.add(next);
    }

    /// The first version from `least` on in which a read has this reply; -1 if there is none.
    ///
    /// @param nowMicros upper bound of the present log time
    public int find(RedisCall read, String reply, int least, long nowMicros) {
        for (int version = least; version < states.size(); version++) {
            State state = states.get(version);
            long untilMicros =
                    version == version() ? nowMicros : states.get(version + 1).stampMicros();
            if (reply.equals(state.reply(read, state.stampMicros()))
                    || reply.equals(state.reply(read, untilMicros))) {
                return version;
            }
        }
        return -1;
    }
}
