import org.jspecify.annotations.NullMarked;

/// What nodes and clients share: the messages of entities, and locks.
@NullMarked
module dev.quorate.message {
    requires static transitive org.jspecify;

    exports dev.quorate.changes;
    exports dev.quorate.lock;
    exports dev.quorate.message;
}
