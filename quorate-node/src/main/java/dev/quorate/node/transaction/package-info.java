/// Runs the bodies of transactions, for services, state machines and the store.
@NullMarked
package dev.quorate.node.transaction;

import org.jspecify.annotations.NullMarked;
