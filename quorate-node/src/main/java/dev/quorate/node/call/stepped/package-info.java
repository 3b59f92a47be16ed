/// Drives state machines and sequences for a node without threads.
@NullMarked
package dev.quorate.node.call.stepped;

import org.jspecify.annotations.NullMarked;
