package dev.quorate.internal.raft;

import dev.quorate.types.ReplicaId;
import org.jspecify.annotations.Nullable;

/// The state that a replica must keep durably: its term and its vote in that term (Raft paper,
/// figure 2), and the longest lease that it has confirmed (rule R11).
///
/// @param promisedNanos the longest lease that this replica has ever confirmed, in nanoseconds
public record HardState(long term, @Nullable ReplicaId votedFor, long promisedNanos) {
    /// The state of a new replica.
    public static final HardState INITIAL = new HardState(0, null, 0);

    public HardState {
        if (term < 0 || promisedNanos < 0) {
            throw new IllegalArgumentException(
                    "negative value: term " + term + ", promised " + promisedNanos);
        }
    }
}
