package dev.quorate.client;

import org.jspecify.annotations.Nullable;

/// The codec of the Jackson that the application has: version 2, or else 3. Thread-safe.
final class DefaultCodec {
    private static volatile @Nullable MessageCodec instance;

    private DefaultCodec() {}

    /// @throws IllegalStateException if it has neither
    static MessageCodec get() {
        MessageCodec known = instance;
        if (known == null) {
            known = create();
            instance = known;
        }
        return known;
    }

    private static MessageCodec create() {
        boolean has2 = isPresent("com.fasterxml.jackson.databind.ObjectMapper");
        boolean has3 = isPresent("tools.jackson.databind.ObjectMapper");
        // a library may bring version 2 without the module for times, which version 3 includes
        if (has2 && (!has3 || isPresent("com.fasterxml.jackson.datatype.jsr310.JavaTimeModule"))) {
            return new JacksonMessages();
        }
        if (has3) {
            return new Jackson3Messages();
        }
        throw new IllegalStateException(
                "messages need JSON: add jackson-databind 2 or 3 to the dependencies, or give the"
                        + " builder a codec");
    }

    private static boolean isPresent(String name) {
        return DefaultCodec.class.getClassLoader().getResource(name.replace('.', '/') + ".class")
                != null;
    }
}
