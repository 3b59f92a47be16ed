/// The threads around the core: reactor, lanes, their queues, and the way of requests into them.
///
/// This is the reactor pattern: one event loop owns the core, and blocking work runs on other
/// threads.
@NullMarked
package dev.quorate.internal.node.runtime;

import org.jspecify.annotations.NullMarked;
