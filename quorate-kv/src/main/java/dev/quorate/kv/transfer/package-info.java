/// Rows on their way into or out of a group: moves, snapshots, backups and the archive.
@NullMarked
package dev.quorate.kv.transfer;

import org.jspecify.annotations.NullMarked;
