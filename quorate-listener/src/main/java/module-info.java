import org.jspecify.annotations.NullMarked;

/// The listener for clients that are not nodes, on which the Redis store builds.
@NullMarked
module dev.quorate.listener {
    requires transitive dev.quorate.node;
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
    exports dev.quorate.listener.client to
            dev.quorate.kv,
            dev.quorate.kvsim,
            quorate.app;
    exports dev.quorate.listener.handler to
            dev.quorate.kv;
    exports dev.quorate.listener.remote to
            dev.quorate.kv;
    exports dev.quorate.listener.request to
            dev.quorate.kv;
    exports dev.quorate.listener.resp to
            dev.quorate.kv,
            dev.quorate.kvsim,
            quorate.app;
    exports dev.quorate.listener.server to
            dev.quorate.kv,
            dev.quorate.kvsim,
            quorate.app;
    exports dev.quorate.listener.topology to
            dev.quorate.kv,
            dev.quorate.kvsim,
            quorate.app;
}
