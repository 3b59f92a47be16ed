import org.jspecify.annotations.NullMarked;

/// Storage: the journal and snapshots, the interface to the disk, and its implementation on real
/// files.
@NullMarked
module dev.quorate.storage {
    requires transitive dev.quorate.core;

    exports dev.quorate.storage;
    exports dev.quorate.storage.files to
            dev.quorate.admin,
            dev.quorate.entities,
            dev.quorate.node,
            dev.quorate.rows,
            dev.quorate.transport,
            quorate.app;
    exports dev.quorate.storage.snapshot to
            dev.quorate.node;
}
