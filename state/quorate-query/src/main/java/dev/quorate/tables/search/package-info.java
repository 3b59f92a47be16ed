/// Searches that return the best rows: [dev.quorate.tables.search.Text],
/// [dev.quorate.tables.search.Vectors] and [dev.quorate.tables.search.Spatial]; and
/// [dev.quorate.tables.search.Geofences].
@NullMarked
package dev.quorate.tables.search;

import org.jspecify.annotations.NullMarked;
