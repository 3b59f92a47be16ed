package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.types.GroupId;
import java.util.function.Supplier;

/// Keeps copies of states that are about to be replaced. Only an operator deletes them.
public interface ReplacedStates {
    /// Starts to write a copy, unless one with this number exists or is being written. Does not
    /// wait for it.
    ///
    /// @param state called on the caller's thread, if at all
    /// @return `COPIED` once the copy is durable, `WORKING` before, or `Unable`
    Finding keep(GroupId group, long number, Supplier<StateMachine.Checkpoint> state);
}
