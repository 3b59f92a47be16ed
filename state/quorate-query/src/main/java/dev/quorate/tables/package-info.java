/// Tables, columns and rows, and the two interfaces through which the query families read an
/// engine: [dev.quorate.tables.Scannable] and [dev.quorate.tables.Indexed]. See `docs/queries.md`.
@NullMarked
package dev.quorate.tables;

import org.jspecify.annotations.NullMarked;
