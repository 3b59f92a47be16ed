package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.gather.SpillFiles;
import dev.quorate.internal.gather.WorkBudget;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.NodeId;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// What the queries of a node need from its process.
///
/// @param lane runs short tasks one at a time, in order
/// @param threads run operations
/// @param threadCount how many of them run at a time
/// @param borrowers the queries that wait for a view, by ticket; thread-safe
public record QueryPorts(
        QueryLimits limits,
        Executor lane,
        Pool threads,
        int threadCount,
        WorkBudget.Timer timer,
        SpillFiles files,
        Peers peers,
        Map<Long, ViewBorrower> borrowers) {
    /// The threads of operations.
    public interface Pool {
        /// Runs work. Callers take turns.
        void execute(long caller, Runnable work);
    }

    /// The links to other nodes.
    public interface Peers {
        /// Why a peer cannot get frames of queries now; null if it can.
        Outcome.@Nullable Rejected refusal(NodeId peer);

        /// Sends a frame, which may be lost.
        void send(NodeId to, PeerMessage.QueryFrame frame);
    }
}
