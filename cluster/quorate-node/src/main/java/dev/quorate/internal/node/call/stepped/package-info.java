/// Drives state machines and sequences for a node without threads.
@NullMarked
package dev.quorate.internal.node.call.stepped;

import org.jspecify.annotations.NullMarked;
