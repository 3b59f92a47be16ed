import org.jspecify.annotations.NullMarked;

/// The JSON codecs of entities and services. It has no API.
@NullMarked
module dev.quorate.json {
    requires transitive dev.quorate.message;
    requires transitive dev.quorate.service;
    requires org.slf4j;

    exports dev.quorate.internal.json to
            dev.quorate.admin,
            dev.quorate.backup,
            dev.quorate.entities,
            dev.quorate.indexes,
            dev.quorate.node,
            dev.quorate.tables;
}
