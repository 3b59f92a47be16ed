/// The interface to an embedding application: it implements [dev.quorate.api.StateMachine] and
/// receives an [dev.quorate.api.Outcome] for each request.
///
/// Depends on `types` only.
@NullMarked
package dev.quorate.api;

import org.jspecify.annotations.NullMarked;
