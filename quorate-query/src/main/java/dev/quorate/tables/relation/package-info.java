/// Filters, orders, groups and joins of tables. Start with [dev.quorate.tables.relation.Relation].
@NullMarked
package dev.quorate.tables.relation;

import org.jspecify.annotations.NullMarked;
