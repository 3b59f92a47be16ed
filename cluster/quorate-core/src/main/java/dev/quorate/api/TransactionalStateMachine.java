package dev.quorate.api;

import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.List;

/// A state machine whose keys can take part in transactions across groups.
///
/// Quorate keeps the locks: it holds back commands and queries that concern locked slots. The
/// machine names these slots, applies the writes of committed transactions, and keeps its own
/// timers away from locked slots ([dev.quorate.internal.machine.LockedSlots]).
public interface TransactionalStateMachine extends ShardedStateMachine {
    /// The slots that a command reads or writes; none if it is about no key, or invalid. Depends on
    /// the command alone.
    SlotSet slotsOf(Bytes command);

    /// The slots that a query reads; none if it need not wait for transactions.
    ///
    /// A query of one slot waits for the transactions that hold it when the query arrives. So does
    /// a scan of whole vShards, which is therefore no snapshot. Any other query waits until all its
    /// slots are free at once.
    SlotSet slotsOfQuery(Bytes query);

    /// The command that executes a step, usually an opcode and [TransactionStep#encode]. It must
    /// not refuse, and its result is ignored.
    Bytes transacting(TransactionStep step);

    @Override
    default List<VShardId> vshardsOf(Bytes command) {
        return slotsOf(command).vshards();
    }

    @Override
    default List<VShardId> vshardsOfQuery(Bytes query) {
        return slotsOfQuery(query).vshards();
    }
}
