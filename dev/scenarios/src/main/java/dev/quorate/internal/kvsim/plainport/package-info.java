/// The plain port of the Redis store: commands across slots, and clients that overload it.
@NullMarked
package dev.quorate.internal.kvsim.plainport;

import org.jspecify.annotations.NullMarked;
