import org.jspecify.annotations.NullMarked;

/// The admin interface, backups and metrics of a node.
@NullMarked
module dev.quorate.admin {
    requires transitive dev.quorate.node;
    requires transitive micrometer.core;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires java.net.http;
    requires jdk.management;
    requires jdk.net;
    requires org.slf4j;

    exports dev.quorate.admin;
    exports dev.quorate.admin.backup to
            tools.jackson.databind,
            quorate.app;
    exports dev.quorate.admin.doctor to
            tools.jackson.databind,
            quorate.app;
    exports dev.quorate.admin.events to
            tools.jackson.databind,
            quorate.app;
    exports dev.quorate.admin.files to
            quorate.app;
    exports dev.quorate.admin.http to
            quorate.app;
    exports dev.quorate.admin.metrics to
            quorate.app;

    opens dev.quorate.admin.http to
            tools.jackson.databind;
}
