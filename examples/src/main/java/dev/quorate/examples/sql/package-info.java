/// A distributed database on SQLite, with one file for each group. Start with `SqlDatabase`.
@NullMarked
package dev.quorate.examples.sql;

import org.jspecify.annotations.NullMarked;
