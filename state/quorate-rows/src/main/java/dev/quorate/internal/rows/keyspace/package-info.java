/// The keys of a group as rows, with expiry and the limits of one entry.
///
/// Each element of a collection is a row under its key's prefix. Large collections are deleted
/// lazily, and keys expire by log time, not by a replica's clock.
@NullMarked
package dev.quorate.internal.rows.keyspace;

import org.jspecify.annotations.NullMarked;
