/// Distributed queries, on the lists of the transactions.
@NullMarked
package dev.quorate.internal.kvsim.queries;

import org.jspecify.annotations.NullMarked;
