/// Failure detection: SWIM with Lifeguard, as a deterministic state machine, and store liveness.
///
/// Start with [dev.quorate.internal.swim.Swim]; its input is [dev.quorate.internal.swim.SwimInput],
/// its output [dev.quorate.internal.swim.SwimEffect], and the messages between nodes are
/// [dev.quorate.internal.swim.SwimMessage]. [dev.quorate.internal.swim.StoreLiveness] is a second
/// state machine, for promises of one node to regard another as alive. Group 0 determines the
/// members; this package only has assumptions about their state, which are not stored. Depends on
/// `types` only.
///
/// Sources: Das, Gupta and Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process
/// Group Membership Protocol", DSN 2002; Dadgar, Phillips and Currey, "Lifeguard: Local Health
/// Awareness for More Accurate Failure Detection", arXiv 1707.00788.
@NullMarked
package dev.quorate.internal.swim;

import org.jspecify.annotations.NullMarked;
