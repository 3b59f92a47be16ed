/// Entities as tables, for queries and indexes.
@NullMarked
package dev.quorate.indexes;

import org.jspecify.annotations.NullMarked;
