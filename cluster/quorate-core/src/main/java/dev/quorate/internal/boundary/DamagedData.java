package dev.quorate.internal.boundary;

import org.jspecify.annotations.Nullable;

/// Stored bytes are wrong or unreadable. An exception with this cause is no failure of the
/// application, even if it has passed through the application's code.
public final class DamagedData extends RuntimeException {
    /// Begins each message.
    public static final String PREFIX = "damaged data: ";

    private static final long serialVersionUID = 1L;
    private static final int DEPTH_MAX = 8;

    /// @param sentence names the store and the error
    public DamagedData(String sentence, Throwable cause) {
        super(PREFIX + sentence, cause);
    }

    /// The damage among the causes of a failure; null for none.
    public static @Nullable DamagedData in(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; depth < DEPTH_MAX && cause != null; depth++) {
            if (cause instanceof DamagedData damage) {
                return damage;
            }
            cause =
                    UserCode.UNREPORTED.<@Nullable Throwable>call(
                            "getCause()", cause::getCause, _ -> null);
        }
        return null;
    }
}
