/// One replica of one Raft group, as a deterministic state machine.
///
/// Start with [dev.quorate.internal.raft.Raft]: its input is [dev.quorate.internal.raft.RaftInput],
/// its output [dev.quorate.internal.raft.RaftEffect]. Replicas exchange
/// [dev.quorate.internal.raft.RaftMessage]s. Depends on `types` only. `docs/consensus.md` describes
/// the algorithm.
///
/// Raft with pre-vote, check-quorum, joint consensus, learners, leadership transfer, ReadIndex and
/// leader leases. Unlike in the paper, entries carry a timestamp, idle groups stop their heartbeats
/// (quiescence), and a replica that has lost data never votes again.
@NullMarked
package dev.quorate.internal.raft;

import org.jspecify.annotations.NullMarked;
