package dev.quorate.internal.transaction;

import dev.quorate.types.Bytes;

/// A transactional state machine that knows the keys of its queries, which then do not wait for
/// locks on other keys of their slots.
public interface KeyedQueries {
    /// All that a query may read. Its slots are those of
    /// [dev.quorate.api.TransactionalStateMachine#slotsOfQuery].
    LockSet locksOfQuery(Bytes query);
}
