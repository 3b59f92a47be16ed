package dev.quorate.internal.core;

import dev.quorate.internal.raft.Restored;

/// What stable storage holds of one replica after a restart.
public record StoredReplica(ReplicaRecord replica, Restored log) {}
