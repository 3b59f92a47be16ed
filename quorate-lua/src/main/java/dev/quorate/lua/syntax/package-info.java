/// Turns the text of a Lua 5.1 chunk into a tree.
///
/// Start with [dev.quorate.lua.syntax.LuaParser]. Uses no other package.
@NullMarked
package dev.quorate.lua.syntax;

import org.jspecify.annotations.NullMarked;
