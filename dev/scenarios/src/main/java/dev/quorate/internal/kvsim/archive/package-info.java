/// Backups, the archive and the change feed, checked with the balances of a bank.
@NullMarked
package dev.quorate.internal.kvsim.archive;

import org.jspecify.annotations.NullMarked;
