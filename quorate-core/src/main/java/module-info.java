import org.jspecify.annotations.NullMarked;

/// The deterministic core: it uses no threads, clocks, files or sockets.
@NullMarked
module dev.quorate.core {
    requires static transitive org.jspecify;

    exports dev.quorate.api;
    exports dev.quorate.check;
    exports dev.quorate.core;
    exports dev.quorate.metadata;
    exports dev.quorate.placement;
    exports dev.quorate.query;
    exports dev.quorate.raft;
    exports dev.quorate.service;
    exports dev.quorate.types;
    exports dev.quorate.backup to
            dev.quorate.entities,
            dev.quorate.admin,
            dev.quorate.kv,
            dev.quorate.rows,
            dev.quorate.node;
    exports dev.quorate.boundary to
            dev.quorate.rows,
            dev.quorate.entities,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.coordination to
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.effect to
            dev.quorate.rows,
            dev.quorate.entities,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.enrolment to
            tools.jackson.databind,
            dev.quorate.node,
            dev.quorate.sim,
            dev.quorate.transport;
    exports dev.quorate.feed to
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.gather to
            dev.quorate.kv,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.lane to
            dev.quorate.node,
            dev.quorate.sim,
            dev.quorate.storage;
    exports dev.quorate.metadata.rules to
            dev.quorate.node;
    exports dev.quorate.olddata to
            dev.quorate.kv,
            dev.quorate.listener,
            dev.quorate.node,
            dev.quorate.tables;
    exports dev.quorate.read to
            dev.quorate.entities,
            dev.quorate.admin,
            dev.quorate.kv,
            dev.quorate.rows,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.recovery to
            dev.quorate.node,
            quorate.app;
    exports dev.quorate.relay to
            dev.quorate.sim,
            dev.quorate.transport;
    exports dev.quorate.session to
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.shard to
            dev.quorate.kv,
            dev.quorate.rows,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.swim to
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.transaction to
            dev.quorate.entities,
            dev.quorate.admin,
            dev.quorate.kv,
            dev.quorate.rows,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.wire to
            dev.quorate.admin,
            dev.quorate.node,
            dev.quorate.sim,
            dev.quorate.transport;
}
