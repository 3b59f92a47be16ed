/// Writes the result of a recovery into the directories of the surviving nodes.
@NullMarked
package dev.quorate.internal.node.recovery;

import org.jspecify.annotations.NullMarked;
