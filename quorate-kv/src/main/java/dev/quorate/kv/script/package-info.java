/// Runs scripts with the interface of Redis, on the interpreter in `quorate-lua`.
///
/// Start with [dev.quorate.kv.script.LuaInterpreter]. Uses `command`.
@NullMarked
package dev.quorate.kv.script;

import org.jspecify.annotations.NullMarked;
