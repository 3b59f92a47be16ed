package dev.quorate.internal.remote;

import dev.quorate.internal.entity.wire.EntityRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The options `ONCE` and `KEEP` of a client's write.
///
/// @param kept how long the result is kept; null for the default
public record IdempotencyKey(String text, @Nullable Duration kept) {
    /// The longest time that a client may choose.
    public static final Duration KEPT_MAX = EntityRequest.Once.KEPT_MAX;

    EntityRequest.Once once() {
        return EntityRequest.Once.of(text, kept == null ? EntityRequest.Once.KEPT : kept);
    }
}
