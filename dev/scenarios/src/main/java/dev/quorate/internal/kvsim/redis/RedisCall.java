package dev.quorate.internal.kvsim.redis;

import dev.quorate.types.VShardId;
import java.util.List;

/// A client's command, or its transaction if there are several.
///
/// @param vshard of its keys; has no meaning for commands on all keys
public record RedisCall(Kind kind, VShardId vshard, List<List<String>> commands) {
    public static final RedisCall DBSIZE =
            new RedisCall(Kind.COUNT, new VShardId(0), List.of(List.of("dbsize")));
    public static final RedisCall FLUSHALL =
            new RedisCall(Kind.CLEAR, new VShardId(0), List.of(List.of("flushall")));

    /// What a call does.
    public enum Kind {
        READ,
        WRITE,
        COUNT,
        CLEAR
    }

    /// Whether it is executed again until it finds an element.
    public boolean blocks() {
        return commands.getFirst().getFirst().equals("blpop");
    }
}
