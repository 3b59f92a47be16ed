/// The keys of a group as rows, with expiry and the limits of one entry.
@NullMarked
package dev.quorate.kv.keyspace;

import org.jspecify.annotations.NullMarked;
