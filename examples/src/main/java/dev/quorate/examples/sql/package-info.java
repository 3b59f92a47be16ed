/// A distributed database on SQLite, with one file for each group. Start with `SqlDatabase`.
package dev.quorate.examples.sql;
