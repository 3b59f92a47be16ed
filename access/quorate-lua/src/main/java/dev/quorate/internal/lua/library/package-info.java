/// The libraries that Redis scripts have, except the table `redis`.
///
/// Start with [dev.quorate.internal.lua.library.LuaGlobals]. Uses `syntax` and `vm`.
@NullMarked
package dev.quorate.internal.lua.library;

import org.jspecify.annotations.NullMarked;
