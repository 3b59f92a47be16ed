package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Events of Redis's keyspace notifications.
public enum KeyEvent {
    EXPIRED("expired", 'x', Removal.ALONE),
    NEW("new", 'n', Removal.ONLY_DEL),
    DEL("del", 'g', Removal.ONLY_DEL),
    EXPIRE("expire", 'g', Removal.ONLY_DEL),
    PERSIST("persist", 'g', Removal.THEN_DEL),
    RENAME_FROM("rename_from", 'g', Removal.ALONE),
    RENAME_TO("rename_to", 'g', Removal.ONLY_DEL),
    COPY_TO("copy_to", 'g', Removal.ONLY_DEL),
    SET("set", '$', Removal.ONLY_DEL),
    APPEND("append", '$', Removal.THEN_DEL),
    INCRBY("incrby", '$', Removal.THEN_DEL),
    INCRBYFLOAT("incrbyfloat", '$', Removal.THEN_DEL),
    SETRANGE("setrange", '$', Removal.THEN_DEL),
    SETBIT("setbit", '$', Removal.THEN_DEL),
    PFADD("pfadd", '$', Removal.ONLY_DEL),
    HSET("hset", 'h', Removal.THEN_DEL),
    HDEL("hdel", 'h', Removal.THEN_DEL),
    HINCRBY("hincrby", 'h', Removal.THEN_DEL),
    HINCRBYFLOAT("hincrbyfloat", 'h', Removal.THEN_DEL),
    LPUSH("lpush", 'l', Removal.THEN_DEL),
    RPUSH("rpush", 'l', Removal.THEN_DEL),
    LPOP("lpop", 'l', Removal.THEN_DEL),
    RPOP("rpop", 'l', Removal.THEN_DEL),
    LINSERT("linsert", 'l', Removal.THEN_DEL),
    LREM("lrem", 'l', Removal.THEN_DEL),
    LSET("lset", 'l', Removal.THEN_DEL),
    LTRIM("ltrim", 'l', Removal.THEN_DEL),
    SORTSTORE("sortstore", 'l', Removal.ONLY_DEL),
    SADD("sadd", 's', Removal.THEN_DEL),
    SREM("srem", 's', Removal.THEN_DEL),
    SPOP("spop", 's', Removal.THEN_DEL),
    SDIFFSTORE("sdiffstore", 's', Removal.ONLY_DEL),
    SINTERSTORE("sinterstore", 's', Removal.ONLY_DEL),
    SUNIONSTORE("sunionstore", 's', Removal.ONLY_DEL),
    ZADD("zadd", 'z', Removal.THEN_DEL),
    ZINCR("zincr", 'z', Removal.THEN_DEL),
    ZREM("zrem", 'z', Removal.THEN_DEL),
    ZPOPMIN("zpopmin", 'z', Removal.THEN_DEL),
    ZPOPMAX("zpopmax", 'z', Removal.THEN_DEL),
    ZREMRANGEBYLEX("zremrangebylex", 'z', Removal.THEN_DEL),
    ZREMRANGEBYRANK("zremrangebyrank", 'z', Removal.THEN_DEL),
    ZREMRANGEBYSCORE("zremrangebyscore", 'z', Removal.THEN_DEL),
    ZDIFFSTORE("zdiffstore", 'z', Removal.ONLY_DEL),
    ZINTERSTORE("zinterstore", 'z', Removal.ONLY_DEL),
    ZUNIONSTORE("zunionstore", 'z', Removal.ONLY_DEL),
    ZRANGESTORE("zrangestore", 'z', Removal.ONLY_DEL),
    XADD("xadd", 't', Removal.THEN_DEL),
    XDEL("xdel", 't', Removal.THEN_DEL),
    XTRIM("xtrim", 't', Removal.THEN_DEL),
    XSETID("xsetid", 't', Removal.THEN_DEL),
    XGROUP_CREATE("xgroup-create", 't', Removal.THEN_DEL),
    XGROUP_CREATECONSUMER("xgroup-createconsumer", 't', Removal.THEN_DEL),
    XGROUP_DELCONSUMER("xgroup-delconsumer", 't', Removal.THEN_DEL),
    XGROUP_DESTROY("xgroup-destroy", 't', Removal.THEN_DEL),
    XGROUP_SETID("xgroup-setid", 't', Removal.THEN_DEL);

    /// What is reported if the change removes the key.
    private enum Removal {
        ALONE,
        ONLY_DEL,
        THEN_DEL
    }

    private static final Map<String, KeyEvent> BY_TEXT =
            Stream.of(values()).collect(Collectors.toMap(KeyEvent::text, one -> one));

    private final String text;
    private final char letter;
    private final Removal removal;

    KeyEvent(String text, char letter, Removal removal) {
        this.text = text;
        this.letter = letter;
        this.removal = removal;
    }

    /// The event with a name; null if this build has none.
    public static @Nullable KeyEvent named(String text) {
        return BY_TEXT.get(text);
    }

    /// One event for the first key of a command, and another for the second.
    public static BiFunction<List<Bytes>, Bytes, KeyEvent> fromTo(
            KeyEvent source, KeyEvent target) {
        return (request, key) -> request.get(1).equals(key) ? source : target;
    }

    /// The name in messages.
    public String text() {
        return text;
    }

    /// Its class in the setting `notify-keyspace-events`.
    public char letter() {
        return letter;
    }

    /// The events that are reported if this change removes the key.
    public List<KeyEvent> ofRemoval() {
        return switch (removal) {
            case ALONE -> List.of(this);
            case ONLY_DEL -> List.of(DEL);
            case THEN_DEL -> List.of(this, DEL);
        };
    }
}
