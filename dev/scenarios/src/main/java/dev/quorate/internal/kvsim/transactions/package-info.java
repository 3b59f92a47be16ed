/// Transactions across groups, on lists whose history is checked for serializability.
@NullMarked
package dev.quorate.internal.kvsim.transactions;

import org.jspecify.annotations.NullMarked;
