import org.jspecify.annotations.NullMarked;

/// Storage: the journal and snapshots, the interface to the disk, and its implementation on real
/// files.
@NullMarked
module dev.quorate.storage {
    requires transitive dev.quorate.core;

    exports dev.quorate.internal.storage to
            dev.quorate.backup,
            dev.quorate.kv,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.sim,
            quorate.app;
    exports dev.quorate.internal.storage.files to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.transport,
            quorate.app;
    exports dev.quorate.internal.storage.snapshot to
            dev.quorate.entities,
            dev.quorate.kvsim,
            dev.quorate.node,
            dev.quorate.rows;
}
