import org.jspecify.annotations.NullMarked;

/// The listener for clients that are not nodes, on which the Redis store builds.
@NullMarked
module dev.quorate.listener {
    requires transitive dev.quorate.backup;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires jdk.net;
    requires org.slf4j;

    exports dev.quorate.listener;
    exports dev.quorate.internal.listener.client to
            dev.quorate.kv,
            quorate.app;
    exports dev.quorate.internal.listener.handler to
            dev.quorate.kv;
    exports dev.quorate.internal.listener.request to
            dev.quorate.kv;
    exports dev.quorate.internal.listener.resp to
            dev.quorate.kv,
            quorate.app;
    exports dev.quorate.internal.listener.server to
            dev.quorate.kv,
            quorate.app;
    exports dev.quorate.internal.listener.topology to
            dev.quorate.kv;
}
