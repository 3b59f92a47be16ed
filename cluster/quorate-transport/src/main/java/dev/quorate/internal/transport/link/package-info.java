/// A link to a peer on any protocol: dialling, hello, frames and queues.
///
/// Redials use exponential backoff and a circuit breaker.
@NullMarked
package dev.quorate.internal.transport.link;

import org.jspecify.annotations.NullMarked;
