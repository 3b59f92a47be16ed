import org.jspecify.annotations.NullMarked;

/// The deterministic core: it uses no threads, clocks, files or sockets.
@NullMarked
module dev.quorate.core {
    requires static transitive org.jspecify;

    exports dev.quorate.api;
    exports dev.quorate.check;
    exports dev.quorate.metadata;
    exports dev.quorate.recovery;
    exports dev.quorate.types;
    exports dev.quorate.internal.backup to
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.sim,
            dev.quorate.tables;
    exports dev.quorate.internal.boundary to
            dev.quorate.entities,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.service,
            dev.quorate.sim;
    exports dev.quorate.internal.check to
            dev.quorate.kv,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.internal.coordination to
            dev.quorate.node;
    exports dev.quorate.internal.core to
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.sim,
            dev.quorate.storage,
            dev.quorate.transport,
            quorate.app;
    exports dev.quorate.internal.effect to
            dev.quorate.entities,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.service,
            dev.quorate.sim;
    exports dev.quorate.internal.enrolment to
            dev.quorate.node,
            dev.quorate.transport;
    exports dev.quorate.internal.feed to
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.internal.lane to
            dev.quorate.node,
            dev.quorate.sim,
            dev.quorate.storage;
    exports dev.quorate.internal.machine to
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.kv,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.service,
            dev.quorate.sim,
            dev.quorate.tables;
    exports dev.quorate.internal.metadata to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.listener,
            dev.quorate.node,
            dev.quorate.sim,
            quorate.app;
    exports dev.quorate.internal.metadata.rules to
            dev.quorate.backup,
            dev.quorate.node;
    exports dev.quorate.internal.olddata to
            dev.quorate.json,
            dev.quorate.kv,
            dev.quorate.listener,
            dev.quorate.service,
            dev.quorate.tables;
    exports dev.quorate.internal.placement to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.sim,
            quorate.app;
    exports dev.quorate.internal.raft to
            dev.quorate.admin,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.sim,
            dev.quorate.storage,
            quorate.app;
    exports dev.quorate.internal.read to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.sim;
    exports dev.quorate.internal.recovery to
            dev.quorate.node,
            quorate.app;
    exports dev.quorate.internal.relay to
            dev.quorate.sim,
            dev.quorate.transport;
    exports dev.quorate.internal.session to
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.internal.shard to
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.sim;
    exports dev.quorate.internal.swim to
            dev.quorate.node,
            dev.quorate.sim;
    exports dev.quorate.internal.transaction to
            dev.quorate.admin,
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.sim;
    exports dev.quorate.internal.types to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.json,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.listener,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.service,
            dev.quorate.sim,
            dev.quorate.storage,
            dev.quorate.tables,
            dev.quorate.transport,
            quorate.app;
    exports dev.quorate.internal.views to
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.sim,
            dev.quorate.tables;
    exports dev.quorate.internal.wire to
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.sim;

    opens dev.quorate.internal.enrolment to
            tools.jackson.databind;
}
