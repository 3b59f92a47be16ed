/// Runs the bodies of transactions, under locks or within one slot.
@NullMarked
package dev.quorate.internal.node.call.body;

import org.jspecify.annotations.NullMarked;
