/// The other nodes: their addresses, their messages, and this node's own record.
@NullMarked
package dev.quorate.internal.node.peer;

import org.jspecify.annotations.NullMarked;
