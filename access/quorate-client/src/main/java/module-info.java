import org.jspecify.annotations.NullMarked;

/// The client for programs that are not nodes. An application opens the packages of its messages to
/// `tools.jackson.databind`.
@NullMarked
module dev.quorate.client {
    requires transitive dev.quorate.message;

    exports dev.quorate.client;
    exports dev.quorate.internal.client.resp to
            quorate.app;
}
