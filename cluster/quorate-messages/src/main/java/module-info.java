import org.jspecify.annotations.NullMarked;

/// What nodes and clients share: the messages of entities, and locks.
@NullMarked
module dev.quorate.message {
    requires micrometer.commons;
    requires transitive micrometer.observation;
    requires static transitive org.jspecify;
    requires transitive tools.jackson.databind;

    exports dev.quorate.changes;
    exports dev.quorate.lock;
    exports dev.quorate.message;
    exports dev.quorate.internal.lock to
            dev.quorate.client,
            dev.quorate.node,
            dev.quorate.spring;
    exports dev.quorate.internal.mapping to
            dev.quorate.client,
            dev.quorate.indexes,
            dev.quorate.json,
            dev.quorate.node;
    exports dev.quorate.internal.observation to
            dev.quorate.client,
            dev.quorate.entities,
            dev.quorate.node;
}
