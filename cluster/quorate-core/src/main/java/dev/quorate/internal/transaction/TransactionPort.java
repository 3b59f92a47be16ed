package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What coordinators and leaders use of their node. No method calls back before it returns.
public interface TransactionPort {
    /// The limits.
    TransactionLimits limits();

    /// The monotonic clock.
    long nanos();

    /// The cluster's time, as far as this node knows it.
    long wallMicros();

    /// The group that owns a vShard in this node's view, which may be old.
    GroupId ownerOf(VShardId vshard);

    /// Whether a leader of a group is known.
    boolean hasLeader(GroupId group);

    /// Whether any message of a node has arrived since this time.
    boolean hasHeard(NodeId node, long sinceNanos);

    /// Whether group 0 has removed a group.
    boolean isRemoved(GroupId group);

    /// Why a command may not be in a log; null if it may.
    Outcome.@Nullable Rejected refusalOf(Bytes command);

    /// Proposes an entry through the group's leader.
    void propose(
            GroupId group, TransactionEntry entry, long timeoutNanos, Consumer<Outcome> answered);

    /// Like [#propose], but the timeout is extended while the entry is committed and only waits for
    /// the state machine.
    ///
    /// @return tells whether the proposal is open and was extended
    BooleanSupplier proposeAwaitingResult(
            GroupId group, TransactionEntry entry, long timeoutNanos, Consumer<Outcome> answered);

    /// Sends a message to a node, which may be this one.
    void send(NodeId to, GrantMessage message);

    /// Counts events.
    void count(TransactionStatus.Event event, int times);
}
