/// The writes of the store, and the encodings of writes and replies. Start with [KvWrite].
@NullMarked
package dev.quorate.internal.kv.command;

import org.jspecify.annotations.NullMarked;
