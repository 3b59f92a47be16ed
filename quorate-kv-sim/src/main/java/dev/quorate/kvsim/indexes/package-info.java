/// Indexes of entities, compared with their rows.
@NullMarked
package dev.quorate.kvsim.indexes;

import org.jspecify.annotations.NullMarked;
