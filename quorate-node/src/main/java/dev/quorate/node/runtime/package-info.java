/// The threads around the core: reactor, lanes, their queues, and the way of requests into them.
@NullMarked
package dev.quorate.node.runtime;

import org.jspecify.annotations.NullMarked;
