/// Channels, subscribers and keyspace events.
///
/// Unlike in Redis, messages pass a group's log, and nodes fetch them by long polling.
@NullMarked
package dev.quorate.internal.kv.pubsub;

import org.jspecify.annotations.NullMarked;
