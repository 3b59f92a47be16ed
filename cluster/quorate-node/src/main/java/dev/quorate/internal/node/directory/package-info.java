/// A node's directory: its identity, and the decision whether it founds, joins, restarts or must
/// not start.
///
/// Start with [dev.quorate.internal.node.directory.NodeDirectory].
@NullMarked
package dev.quorate.internal.node.directory;

import org.jspecify.annotations.NullMarked;
