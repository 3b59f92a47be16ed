package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;

/// Counts the subscribers of all nodes. Only a transaction can use that: it runs on one node, and
/// its writes are replicated as rows.
@FunctionalInterface
public interface Receivers {
    /// The number of clients that get a message of a channel now. Blocks.
    long count(Bytes channel, boolean isSharded);
}
