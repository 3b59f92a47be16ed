/// The changes of keys and entities that archived rows stand for, for the change feed.
@NullMarked
package dev.quorate.internal.rows.changes;

import org.jspecify.annotations.NullMarked;
