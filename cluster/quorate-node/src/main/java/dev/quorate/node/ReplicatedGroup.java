package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One group, addressed directly, for applications with their own sharding. Thread-safe.
///
/// Futures complete on virtual threads, so code that depends on them may block.
public final class ReplicatedGroup {
    private final RequestGateway gateway;
    private final GroupId group;

    public ReplicatedGroup(RequestGateway gateway, GroupId group) {
        this.gateway = gateway;
        this.group = group;
    }

    /// The group's id.
    public GroupId id() {
        return group;
    }

    /// Replicates a command.
    ///
    /// @param deadline how long the caller waits; at most an hour
    public CompletableFuture<Outcome> submit(Bytes command, Duration deadline, Reach reach) {
        return gateway.submit(group, command, deadline, reach);
    }

    /// Transfers the group's leadership to another node; works only on the node that leads.
    ///
    /// @param target the new leader; null for the most suitable follower
    /// @param deadline how long the caller waits; at most an hour
    /// @return [Outcome.Applied] once another node leads
    public CompletableFuture<Outcome> transfer(@Nullable NodeId target, Duration deadline) {
        return gateway.transfer(group, target, deadline);
    }

    /// Queries the state machine.
    ///
    /// @param deadline how long the caller waits; at most an hour
    public CompletableFuture<Outcome> ask(
            Bytes query, ReadLevel level, Duration deadline, Reach reach) {
        return gateway.ask(group, query, level, deadline, reach);
    }

    /// Like [#ask], for Quorate's own queries.
    public CompletableFuture<Outcome> askInternal(
            GroupQuery query, ReadLevel level, Duration deadline, Reach reach) {
        return gateway.ask(group, query, level, deadline, reach);
    }
}
