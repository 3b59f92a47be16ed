package dev.quorate.internal.metadata;

import dev.quorate.metadata.RegistryKey;

/// One holder's timed lock. The record stays for [#KEPT_MICROS] after the lock has ended, so that a
/// late copy of the request does not take the lock again.
///
/// @param user empty for a node
/// @param lastNumber the highest number with which its end was set
public record TimedHold(
        String name, String holder, String user, long token, long endsAtMicros, long lastNumber) {
    /// The longest time of a lock.
    public static final long MICROS_MAX = 366 * 86_400_000_000L;

    /// How long the record outlasts the lock.
    public static final long KEPT_MICROS = 60_000_000;

    /// Whether the lock is held at a log time.
    public boolean isHeld(long nowMicros) {
        return nowMicros < endsAtMicros;
    }

    /// The queue whose claims wait for it.
    public RegistryKey queue() {
        return new RegistryKey(ClientClaim.LOCK, name, "");
    }

    /// What it takes of the quota.
    public int bytes() {
        return ClientTable.OVERHEAD_BYTES + 2 * (name.length() + holder.length() + user.length());
    }
}
