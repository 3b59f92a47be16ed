import org.jspecify.annotations.NullMarked;

/// The client for programs that are not nodes. An application opens the packages of its messages to
/// `com.fasterxml.jackson.databind`, or with Jackson 3 to `tools.jackson.databind`.
@NullMarked
module dev.quorate.client {
    requires transitive dev.quorate.message;
    requires static com.fasterxml.jackson.annotation;
    requires static com.fasterxml.jackson.databind;
    requires static tools.jackson.databind;

    exports dev.quorate.client;
    exports dev.quorate.client.resp to
            quorate.app;
}
