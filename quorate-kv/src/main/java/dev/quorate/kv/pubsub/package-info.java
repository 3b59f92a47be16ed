/// Channels, subscribers and keyspace events.
@NullMarked
package dev.quorate.kv.pubsub;

import org.jspecify.annotations.NullMarked;
