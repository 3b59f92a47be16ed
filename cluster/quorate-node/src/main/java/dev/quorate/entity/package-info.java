/// Entities: keyed state that Quorate stores on disk, with a value, sorted collections and a timer.
///
/// The model is that of virtual actors or durable objects: one message at a time changes the state
/// of one key. Here the leader runs the handler, possibly several times, and replicates the changes
/// of one run. So handlers should act on no other system. Begin with [dev.quorate.entity.Entity].
@NullMarked
package dev.quorate.entity;

import org.jspecify.annotations.NullMarked;
