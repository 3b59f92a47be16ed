/// Storage of a node: one journal for all its groups, and snapshots, on a
/// [dev.quorate.internal.storage.Disk].
///
/// Start with [dev.quorate.internal.storage.Journal]. Formats are in `docs/formats/journal.md`. May
/// use the core; reads no clock and starts no thread, so the simulator runs it unchanged.
///
/// The journal is a segmented write-ahead log with group commit. Because all groups share it, space
/// is reclaimed by copying live records forward.
@NullMarked
package dev.quorate.internal.storage;

import org.jspecify.annotations.NullMarked;
