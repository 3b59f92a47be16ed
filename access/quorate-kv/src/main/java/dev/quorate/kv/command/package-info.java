/// The queries of the Redis store, for programs that read one of its states, and the changes that a
/// watch reports.
@NullMarked
package dev.quorate.kv.command;

import org.jspecify.annotations.NullMarked;
