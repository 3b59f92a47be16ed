/// Runs scripts with the interface of Redis, on the interpreter in `quorate-lua`.
///
/// Start with [dev.quorate.kv.script.LuaInterpreter]. Uses `command`.
///
/// Every replica runs the script (script replication), so scripts are deterministic, and limited in
/// steps instead of time.
@NullMarked
package dev.quorate.kv.script;

import org.jspecify.annotations.NullMarked;
