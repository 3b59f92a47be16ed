/// Indexes of entities, compared with their rows.
@NullMarked
package dev.quorate.internal.kvsim.indexes;

import org.jspecify.annotations.NullMarked;
