package dev.quorate.internal.core;

import dev.quorate.types.GroupId;

/// A write in the journal lane that is not durable yet: of a hosted replica, or the creation or end
/// of one.
sealed interface InFlight {
    long ticket();

    record Write(long ticket, GroupReplica group, long raftTicket) implements InFlight {}

    record Creation(long ticket, ReplicaRecord replica) implements InFlight {}

    record End(long ticket, GroupId group) implements InFlight {}
}
