package dev.quorate.internal.rows.machine;

import dev.quorate.api.StateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.List;

/// The commands and queries of a [RowMachine]: those of Redis, or the messages of entities. An
/// instance works on one [dev.quorate.internal.rows.keyspace.Keyspace].
///
/// The methods for slots and vShards are those of [dev.quorate.api.TransactionalStateMachine], but
/// may throw [dev.quorate.types.MalformedBytes].
public interface RowProgram {
    /// Whether a command or query is for this program.
    boolean accepts(Bytes request);

    /// Executes a write, and returns its result.
    Bytes apply(StateMachine.Command command);

    /// Executes a query.
    ///
    /// @param nowMicros wall clock, for display only
    Bytes query(Bytes query, long logMicros, long nowMicros);

    /// Fires the timers of entities that are due, at most `max`. Called on a machine's first
    /// program.
    default void fireTimers(long stampMicros, int max) {
        throw new UnknownCommand("a timer of an entity is due, and this node hosts no entities");
    }

    SlotSet slotsOf(Bytes command);

    SlotSet slotsOfQuery(Bytes query);

    /// See [dev.quorate.internal.transaction.KeyedQueries].
    default LockSet locksOfQuery(Bytes query) {
        return LockSet.of(slotsOfQuery(query));
    }

    default List<VShardId> vshardsOf(Bytes command) {
        return slotsOf(command).vshards();
    }

    default List<VShardId> vshardsOfQuery(Bytes query) {
        return slotsOfQuery(query).vshards();
    }

    /// See [dev.quorate.api.ShardedStateMachine#backupFormats].
    List<String> backupFormats();
}
