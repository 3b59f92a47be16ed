/// Sparse arrays of numbers, in tiles: [dev.quorate.tables.array.TiledArray].
@NullMarked
package dev.quorate.tables.array;

import org.jspecify.annotations.NullMarked;
