import org.jspecify.annotations.NullMarked;

/// The test kit for entities and storage engines.
@NullMarked
module dev.quorate.kvsim {
    requires transitive dev.quorate.entities;
    requires transitive dev.quorate.sim;

    exports dev.quorate.kvsim;
}
