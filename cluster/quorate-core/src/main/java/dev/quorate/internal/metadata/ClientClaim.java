package dev.quorate.internal.metadata;

import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;

/// A client's place in the queue of a lock or an election, or its announcement.
///
/// @param number the client's own number for it
/// @param token from the same series as [dev.quorate.metadata.RegistryValue#createdIndex]
/// @param via the node through which it was made
public record ClientClaim(
        long session, long number, String kind, String name, Bytes value, long token, NodeId via) {
    /// The kind of locks.
    public static final String LOCK = "lock";

    public ClientClaim {
        ClientChange.requireText("a kind", kind);
        ClientChange.requireText("a name", name);
    }

    /// The kind and name, without a member.
    public RegistryKey queue() {
        return new RegistryKey(kind, name, "");
    }

    /// What it takes of the quota.
    public int bytes() {
        return ClientTable.OVERHEAD_BYTES + 2 * (kind.length() + name.length()) + value.length();
    }
}
