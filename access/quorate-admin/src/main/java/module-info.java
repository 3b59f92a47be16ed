import org.jspecify.annotations.NullMarked;

/// The admin interface and the metrics of a node.
@NullMarked
module dev.quorate.admin {
    requires transitive dev.quorate.backup;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires java.management;
    requires java.net.http;
    requires jdk.management;
    requires jdk.net;
    requires transitive micrometer.core;
    requires org.slf4j;

    exports dev.quorate.admin;
    exports dev.quorate.internal.admin to
            quorate.app;
    exports dev.quorate.internal.admin.doctor to
            quorate.app;
    exports dev.quorate.internal.admin.files to
            quorate.app;
    exports dev.quorate.internal.admin.http to
            quorate.app;
    exports dev.quorate.internal.admin.metrics to
            quorate.app;

    opens dev.quorate.internal.admin.doctor to
            tools.jackson.databind;
    opens dev.quorate.internal.admin.events to
            tools.jackson.databind;
    opens dev.quorate.internal.admin.http to
            tools.jackson.databind;
}
