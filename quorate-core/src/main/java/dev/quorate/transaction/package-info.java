/// Transactions across groups: their log entries, the locks of a group, its gate, and the
/// coordinator.
@NullMarked
package dev.quorate.transaction;

import org.jspecify.annotations.NullMarked;
