/// A transaction's private copy of rows: a read-through cache under its locks, and a write buffer.
@NullMarked
package dev.quorate.internal.rows.fetch;

import org.jspecify.annotations.NullMarked;
