/// The first start of a node with `cluster.founders`: from an empty directory to a founding ticket
/// or a catalog.
@NullMarked
package dev.quorate.internal.node.formation;

import org.jspecify.annotations.NullMarked;
