/// The change feed: all committed changes of keys and entities, in order, from a position that the
/// reader stores. Start with [dev.quorate.changes.ChangeFeed].
@NullMarked
package dev.quorate.changes;

import org.jspecify.annotations.NullMarked;
