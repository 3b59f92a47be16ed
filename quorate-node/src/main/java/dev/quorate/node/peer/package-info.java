/// The other nodes: their addresses, their messages, and this node's own record.
@NullMarked
package dev.quorate.node.peer;

import org.jspecify.annotations.NullMarked;
