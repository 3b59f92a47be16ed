import org.jspecify.annotations.NullMarked;

/// The messages of entities.
@NullMarked
module dev.quorate.message {
    requires static transitive org.jspecify;

    exports dev.quorate.message;
}
