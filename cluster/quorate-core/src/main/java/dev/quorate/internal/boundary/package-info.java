/// The boundary around the application's code (ADR 66).
///
/// It isolates faults: an exception ends one call or one replica, not the node.
@NullMarked
package dev.quorate.internal.boundary;

import org.jspecify.annotations.NullMarked;
