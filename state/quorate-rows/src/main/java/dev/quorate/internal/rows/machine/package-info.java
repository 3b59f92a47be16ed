/// The replicated state machine on rows, which the Redis store and entities share.
@NullMarked
package dev.quorate.internal.rows.machine;

import org.jspecify.annotations.NullMarked;
