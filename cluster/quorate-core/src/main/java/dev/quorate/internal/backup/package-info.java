/// What a backup asks of groups and keeps of group 0, for the store and for applications alike.
///
/// A backup is a consistent cut of all groups. With the archive of later changes it allows
/// point-in-time recovery.
@NullMarked
package dev.quorate.internal.backup;

import org.jspecify.annotations.NullMarked;
