/// Runs the bodies of transactions, for services, state machines and the store.
///
/// A body that writes runs under two-phase locking, with its writes buffered until the commit. One
/// that only reads may use optimistic validation instead.
@NullMarked
package dev.quorate.internal.node.transaction;

import org.jspecify.annotations.NullMarked;
