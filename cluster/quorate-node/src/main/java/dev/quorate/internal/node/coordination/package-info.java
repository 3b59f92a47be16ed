/// The threads behind coordination: [CoordinatorLoop] for locks and leases, and [Appliers] for the
/// entries of group 0.
@NullMarked
package dev.quorate.internal.node.coordination;

import org.jspecify.annotations.NullMarked;
