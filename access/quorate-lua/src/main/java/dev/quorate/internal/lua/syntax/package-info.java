/// Turns the text of a Lua 5.1 chunk into a tree.
///
/// Start with [dev.quorate.internal.lua.syntax.LuaParser]. Uses no other package.
@NullMarked
package dev.quorate.internal.lua.syntax;

import org.jspecify.annotations.NullMarked;
