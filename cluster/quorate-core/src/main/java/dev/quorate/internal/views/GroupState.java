package dev.quorate.internal.views;

import dev.quorate.api.StateMachine;
import dev.quorate.types.VShardSet;

/// The view type of an [dev.quorate.query.GatherOperation] that reads the machine itself, on its
/// lane.
public interface GroupState {
    /// The machine, which the operation must not change.
    StateMachine machine();

    /// The context for [StateMachine#query].
    StateMachine.QueryContext context();

    /// All vShards that the group may read now; the mask is a part of them.
    VShardSet readable();
}
