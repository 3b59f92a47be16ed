/// Operations on the key–value state and their encodings: writes go through the log, queries do
/// not, and both are answered with a [dev.quorate.listener.resp.Reply].
///
/// Start with [dev.quorate.kv.command.KvWrite] and [dev.quorate.kv.command.KvQuery]. Depends on
/// `types` only.
@Internal
@NullMarked
package dev.quorate.kv.command;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
