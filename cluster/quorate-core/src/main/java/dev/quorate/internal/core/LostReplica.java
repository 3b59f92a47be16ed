package dev.quorate.internal.core;

import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;

/// A replica of this node that has lost data which it had acknowledged. It is durably in quarantine
/// and may never take part under that id again (rule R7).
///
/// @param cause what was lost, for the operator
public record LostReplica(GroupId group, ReplicaId replica, String cause) {}
