/// The decisions of a client: routing, retries with backoff under one idempotency key, long polls,
/// and a session whose lease the holder ends early. It has no thread, clock or socket, so the
/// simulator runs it too. Start at [dev.quorate.internal.client.core.ClientCore].
@NullMarked
package dev.quorate.internal.client.core;

import org.jspecify.annotations.NullMarked;
