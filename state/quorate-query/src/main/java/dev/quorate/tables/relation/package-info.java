/// Filters, orders, groups and joins of tables. Start with [dev.quorate.tables.relation.Relation].
///
/// Joins and groups use hashing, and spill to disk when they exceed their memory.
@NullMarked
package dev.quorate.tables.relation;

import org.jspecify.annotations.NullMarked;
