import org.jspecify.annotations.NullMarked;

/// The client for programs that are not nodes. An application opens the packages of its messages to
/// `com.fasterxml.jackson.databind`.
@NullMarked
module dev.quorate.client {
    requires transitive dev.quorate.message;
    requires static com.fasterxml.jackson.databind;

    exports dev.quorate.client;
}
