import org.jspecify.annotations.NullMarked;

/// The runtime of entities.
@NullMarked
module dev.quorate.entities {
    requires transitive dev.quorate.rows;
    requires org.slf4j;

    exports dev.quorate.entities;
    exports dev.quorate.internal.entities to
            dev.quorate.indexes,
            dev.quorate.kvsim;
}
