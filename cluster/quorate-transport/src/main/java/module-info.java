import org.jspecify.annotations.NullMarked;

/// Encrypted links between nodes, certificates and enrolment.
@NullMarked
module dev.quorate.transport {
    requires transitive dev.quorate.core;
    requires transitive dev.quorate.storage;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.classes.quic;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires org.bouncycastle.pkix;
    requires org.bouncycastle.provider;
    requires org.slf4j;

    exports dev.quorate.transport;
    exports dev.quorate.internal.transport to
            dev.quorate.admin,
            dev.quorate.listener,
            dev.quorate.node,
            quorate.app;
    exports dev.quorate.internal.transport.bulk to
            dev.quorate.entities,
            dev.quorate.node;
    exports dev.quorate.internal.transport.enrolment to
            dev.quorate.node;
    exports dev.quorate.internal.transport.failure to
            dev.quorate.s3;
    exports dev.quorate.internal.transport.link to
            dev.quorate.listener,
            dev.quorate.node;
}
