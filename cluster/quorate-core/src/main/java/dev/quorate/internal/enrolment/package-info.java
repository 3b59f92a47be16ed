/// Decisions about join tokens and certificate renewals, as pure functions of the committed state
/// of group 0.
///
/// Start with [dev.quorate.internal.enrolment.JoinTokenPolicy]. May use `metadata` and `types`.
///
/// Joining uses one-time bootstrap tokens, and identity is public-key pinning. Keys rotate by
/// overlap.
@NullMarked
package dev.quorate.internal.enrolment;

import org.jspecify.annotations.NullMarked;
