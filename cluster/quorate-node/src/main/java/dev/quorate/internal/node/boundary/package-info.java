/// A node's side of the boundary around the application's code: reports, callback threads, and
/// their shutdown (ADR 66).
@NullMarked
package dev.quorate.internal.node.boundary;

import org.jspecify.annotations.NullMarked;
