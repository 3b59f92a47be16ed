/// A standby cluster, and the hand-over to it (ADR 113). A standby is a restore that never ends:
///
/// 1. [StandbyCommands#follow] closes the vShards of an empty cluster, and records a `StandbyState`
///    in group 0.
/// 2. Each node's [StandbyDriver] watches that state. One node holds the [LoaderClaim].
/// 3. It loads a backup with [BaseCopy], and then the segments after it with [SegmentBatches].
/// 4. A [Promotion] seals the archive, loads the rest, and opens the vShards.
///
/// On the source, [HandOver] closes and reopens the vShards, and the archive's writer appends the
/// final segment.
@NullMarked
package dev.quorate.internal.backups.standby;

import org.jspecify.annotations.NullMarked;
