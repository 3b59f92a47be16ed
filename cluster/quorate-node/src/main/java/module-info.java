import org.jspecify.annotations.NullMarked;

/// The embedding API. An application opens the packages of its commands and states to
/// `tools.jackson.databind`.
@NullMarked
module dev.quorate.node {
    requires transitive dev.quorate.core;
    requires transitive dev.quorate.json;
    requires transitive dev.quorate.message;
    requires transitive dev.quorate.storage;
    requires transitive dev.quorate.transport;
    requires io.netty.common;
    requires java.management;
    requires jdk.management;
    requires jdk.unsupported;
    requires org.jctools.core;
    requires org.slf4j;
    requires tools.jackson.dataformat.toml;

    exports dev.quorate.entity;
    exports dev.quorate.node;
    exports dev.quorate.node.config;
    exports dev.quorate.node.coordination;
    exports dev.quorate.node.directory;
    exports dev.quorate.node.identity;
    exports dev.quorate.node.recovery;
    exports dev.quorate.query;
    exports dev.quorate.internal.entity to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.kvsim,
            quorate.app;
    exports dev.quorate.internal.entity.wire to
            dev.quorate.admin,
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.kvsim,
            dev.quorate.rows,
            dev.quorate.spring,
            quorate.app;
    exports dev.quorate.internal.gather to
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.sim;
    exports dev.quorate.internal.node to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.listener,
            dev.quorate.sim,
            dev.quorate.spring,
            dev.quorate.tables,
            quorate.app;
    exports dev.quorate.internal.node.address to
            dev.quorate.admin,
            dev.quorate.spring,
            quorate.app;
    exports dev.quorate.internal.node.boundary to
            dev.quorate.entities;
    exports dev.quorate.internal.node.call to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.kvsim,
            dev.quorate.listener,
            dev.quorate.sim;
    exports dev.quorate.internal.node.call.body to
            dev.quorate.entities;
    exports dev.quorate.internal.node.call.view to
            dev.quorate.kv;
    exports dev.quorate.internal.node.config to
            dev.quorate.admin,
            dev.quorate.kv,
            dev.quorate.listener,
            quorate.app;
    exports dev.quorate.internal.node.coordination to
            dev.quorate.kvsim;
    exports dev.quorate.internal.node.directory to
            dev.quorate.admin,
            dev.quorate.entities,
            dev.quorate.listener,
            dev.quorate.rows,
            quorate.app;
    exports dev.quorate.internal.node.formation to
            quorate.app;
    exports dev.quorate.internal.node.health to
            dev.quorate.admin,
            dev.quorate.spring,
            quorate.app;
    exports dev.quorate.internal.node.identity to
            dev.quorate.admin,
            dev.quorate.entities;
    exports dev.quorate.internal.node.memory to
            dev.quorate.listener,
            dev.quorate.rows;
    exports dev.quorate.internal.node.query to
            dev.quorate.kvsim;
    exports dev.quorate.internal.node.runtime to
            dev.quorate.backup,
            dev.quorate.listener;
    exports dev.quorate.internal.node.transaction to
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.rows;
    exports dev.quorate.internal.query to
            dev.quorate.indexes,
            dev.quorate.tables;
    exports dev.quorate.internal.remote to
            dev.quorate.kv,
            dev.quorate.listener;

    opens dev.quorate.internal.entity.wire to
            tools.jackson.databind;
    opens dev.quorate.internal.node.health to
            tools.jackson.databind;

    uses dev.quorate.internal.node.runtime.StartCheck;
}
