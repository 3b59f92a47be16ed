/// Runs an application's `RowEngine` as a state machine (rules H5 and H6), with the moves,
/// snapshots, backups and recordings that the store has. Start with `EngineMachine`.
@NullMarked
package dev.quorate.internal.engine;

import org.jspecify.annotations.NullMarked;
