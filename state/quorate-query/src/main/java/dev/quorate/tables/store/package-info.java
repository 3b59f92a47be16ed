/// The replicated store of tables, on Lucene. Nodes start with [dev.quorate.tables.store.Tables],
/// and write with [dev.quorate.tables.store.TableClient].
@NullMarked
package dev.quorate.tables.store;

import org.jspecify.annotations.NullMarked;
