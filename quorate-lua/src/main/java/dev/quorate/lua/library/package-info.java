/// The libraries that Redis scripts have, except the table `redis`.
///
/// Start with [dev.quorate.lua.library.LuaGlobals]. Uses `syntax` and `vm`.
@NullMarked
package dev.quorate.lua.library;

import org.jspecify.annotations.NullMarked;
