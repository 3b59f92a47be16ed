/// A node's directory: its identity, and the decision whether it founds, joins, restarts or must
/// not start.
///
/// Start with [dev.quorate.node.directory.NodeDirectory].
@Internal
@NullMarked
package dev.quorate.node.directory;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
