package dev.quorate.internal.client.core;

import java.time.Duration;
import java.util.List;

/// The words that give a write an idempotency key.
public record OnceOption(List<String> words) {
    /// The option for a key whose result is kept for the default time.
    public static OnceOption of(String key) {
        return new OnceOption(List.of("ONCE", key));
    }

    /// The option for a key whose result is kept for this time.
    public static OnceOption of(String key, Duration kept) {
        if (kept.toSeconds() < 1 || kept.toDays() > 3_660) {
            throw new IllegalArgumentException(
                    "a result is kept between a second and ten years: " + kept);
        }
        return new OnceOption(List.of("ONCE", key, "KEEP", Long.toString(kept.toMillis())));
    }
}
