import org.jspecify.annotations.NullMarked;

/// The Redis store.
@NullMarked
module dev.quorate.kv {
    requires transitive dev.quorate.listener;
    requires transitive dev.quorate.lua;
    requires transitive dev.quorate.rows;
    requires com.moilioncircle.redis.replicator;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.transport;
    requires org.slf4j;

    exports dev.quorate.kv;
    exports dev.quorate.kv.command;
    exports dev.quorate.internal.kv to
            quorate.app;
    exports dev.quorate.internal.kv.rdb to
            quorate.app;
    exports dev.quorate.internal.kv.state to
            quorate.app;
}
