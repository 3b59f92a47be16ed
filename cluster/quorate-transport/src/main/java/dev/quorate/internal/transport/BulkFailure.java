package dev.quorate.internal.transport;

import dev.quorate.api.Outcome.Retry;
import org.jspecify.annotations.Nullable;

/// Reason why a transfer ended early.
///
/// @param retry whether and when a retry can succeed
/// @param sentence description, with the place
public record BulkFailure(Code code, Retry retry, String sentence) {
    /// Kind of failure. The numbers are part of the wire format and never change.
    public enum Code {
        /// The requested data does not exist.
        NOT_FOUND(1),
        /// The peer may not have the data.
        NOT_ALLOWED(2),
        /// One side has reached its limit of transfers.
        BUSY(3),
        /// The server could not read the data.
        SOURCE_FAILED(4),
        /// The receiver could not store the data.
        SINK_FAILED(5),
        /// Idle timeout: no data was transferred for too long.
        IDLE(6),
        /// Data is corrupted, or violates the protocol.
        DAMAGED(7),
        /// There is no connection, or it broke.
        LINK(8),
        /// One side cancelled the transfer.
        CANCELLED(9),
        /// One side is shutting down.
        STOPPING(10);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        /// For the other packages of this module.
        public int number() {
            return number;
        }

        /// For the other packages of this module.
        public static @Nullable Code of(int number) {
            for (Code code : values()) {
                if (code.number == number) {
                    return code;
                }
            }
            return null;
        }
    }
}
