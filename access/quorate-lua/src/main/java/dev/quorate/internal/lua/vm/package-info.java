/// Compiles the tree of a chunk to instructions and executes them, with limits.
///
/// Start with [dev.quorate.internal.lua.vm.LuaMachine]. Uses `syntax`.
@NullMarked
package dev.quorate.internal.lua.vm;

import org.jspecify.annotations.NullMarked;
