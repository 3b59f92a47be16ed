/// Serves the change feed from the archive. Start with [dev.quorate.node.changes.ArchiveFeed].
@NullMarked
package dev.quorate.node.changes;

import org.jspecify.annotations.NullMarked;
