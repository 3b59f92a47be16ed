/// Serves the change feed from the archive. Start with
/// [dev.quorate.internal.backups.feed.ArchiveFeed].
@NullMarked
package dev.quorate.internal.backups.feed;

import org.jspecify.annotations.NullMarked;
