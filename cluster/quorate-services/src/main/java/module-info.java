import org.jspecify.annotations.NullMarked;

/// Services, and their runtime. Like the core, it uses no threads, clocks, files or sockets.
@NullMarked
module dev.quorate.service {
    requires transitive dev.quorate.core;

    exports dev.quorate.service;
    exports dev.quorate.internal.service to
            dev.quorate.entities,
            dev.quorate.json,
            dev.quorate.kv,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.sim,
            dev.quorate.tables;
}
