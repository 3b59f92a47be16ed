package dev.quorate.recovery;

import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;

/// A grant or an open commit that the survivors have. The recovery ends all of them.
///
/// @param attempt its id
/// @param group that has the grant, or that an open commit names
/// @param slots of the grant; none if it is not there
/// @param micros log time of the grant; without one, of the transaction
public record LockFinding(long attempt, GroupId group, SlotSet slots, long micros, Ending ending) {
    /// What becomes of the transaction's writes in that group.
    public enum Ending {
        /// The transaction has committed, and the group has its writes afterwards.
        COMPLETED,
        /// It only read, or has certainly not committed.
        RELEASED,
        /// It may have committed, and the group does not get its writes.
        DECISION_LOST,
        /// It has committed, and the group may lack its writes.
        UNCONFIRMED;

        /// Whether the transaction may be partial.
        public boolean mayBePartial() {
            return this == DECISION_LOST || this == UNCONFIRMED;
        }
    }
}
