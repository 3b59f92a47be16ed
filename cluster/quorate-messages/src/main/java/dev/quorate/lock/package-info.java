/// Locks and elections with fencing tokens, as both nodes and clients offer them. Start at
/// [dev.quorate.lock.Locks].
@NullMarked
package dev.quorate.lock;

import org.jspecify.annotations.NullMarked;
