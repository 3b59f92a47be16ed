package dev.quorate.internal.sim;

import java.util.List;

/// The mix of operations that clients choose from.
///
/// @param lists chance that an operation is on a list and not on a register
/// @param reads chance that an operation is a read
/// @param leases chance that a read allows a leader's lease
/// @param weak chance that a read allows a stale answer from any replica, bounded or not
/// @param sessions chance that a write belongs to a session and can be retried
public record ClientProfile(
        double lists, double reads, double leases, double weak, double sessions) {
    /// All operations.
    public static final ClientProfile ORDINARY = new ClientProfile(0.2, 0.4, 0.2, 0.3, 0.5);

    /// A random mix, from registers only to lists only.
    public static ClientProfile drawn(Prng random) {
        return new ClientProfile(random.pick(List.of(0.0, 0.0, 0.2, 0.5, 1.0)), 0.4, 0.2, 0.3, 0.5);
    }

    /// This profile with other chances for reads and for leases among them.
    public ClientProfile withReads(double newReads, double newLeases) {
        return new ClientProfile(
                lists, newReads, newLeases, Math.min(weak, 1 - newLeases), sessions);
    }

    /// This profile with operations on lists only, and another chance for sessions.
    public ClientProfile withListsOnly(double newSessions) {
        return new ClientProfile(1, reads, leases, weak, newSessions);
    }
}
