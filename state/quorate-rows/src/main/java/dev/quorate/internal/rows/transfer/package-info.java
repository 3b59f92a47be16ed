/// Rows on their way into or out of a group: moves, snapshots, backups and the archive.
///
/// A move copies and then catches up. Recordings are change data capture, with the closed time as
/// their watermark.
@NullMarked
package dev.quorate.internal.rows.transfer;

import org.jspecify.annotations.NullMarked;
