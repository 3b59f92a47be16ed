/// Rows as documents of Lucene, and the checksums of its files.
@NullMarked
package dev.quorate.internal.tables.store;

import org.jspecify.annotations.NullMarked;
