/// The state machines of the Redis store, and watches of its keys.
@NullMarked
package dev.quorate.kv;

import org.jspecify.annotations.NullMarked;
