/// Runs the handlers of entities on rows (ADR 82). The package has four parts:
///
/// - **Calls.** On the leader, `EntityEvaluator` runs a handler on a `Draft`, and the changed rows
///   become an effect in the log (ADR 82). The `Overlay` has the effects that are not applied yet.
/// - **Transactions and views.** `GroupCopy` runs a body within one group, and `EntityCopy` runs it
///   at the coordinator of a two-phase commit. `FrozenEntities` reads a view.
/// - **Messages.** `OutboxRows` stores what a handler sends. The step machine `MessageDispatcher`
///   plans the deliveries, and `MessageDriver` performs them (ADR 102).
/// - **Tasks.** The step machine `TaskScheduler` plans the attempts, and `TaskRunner` runs them
///   (ADR 102).
@NullMarked
package dev.quorate.internal.entities;

import org.jspecify.annotations.NullMarked;
