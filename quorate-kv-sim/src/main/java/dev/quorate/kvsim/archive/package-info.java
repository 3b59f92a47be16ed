/// Backups, the archive and the change feed, checked with the balances of a bank.
@NullMarked
package dev.quorate.kvsim.archive;

import org.jspecify.annotations.NullMarked;
