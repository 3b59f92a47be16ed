/// Runs scripts with the interface of Redis, on the interpreter in `quorate-lua`.
///
/// Start with [dev.quorate.internal.kv.script.LuaInterpreter]. Uses `command`.
///
/// Every replica runs the script (script replication), so scripts are deterministic, and limited in
/// steps instead of time.
@NullMarked
package dev.quorate.internal.kv.script;

import org.jspecify.annotations.NullMarked;
