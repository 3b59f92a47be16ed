package dev.quorate.internal.lua.vm;

import dev.quorate.internal.lua.syntax.LuaExpression;
import dev.quorate.internal.lua.syntax.LuaParser;

/// A compiled function or chunk. It is immutable, so any number of machines may share it.
public final class LuaCode {
    final String chunkName;
    final LuaInstruction[] instructions;
    final Object[] constants;
    final LuaCode[] functions;

    /// For each captured variable its register in the outer function, or the complement of its
    /// index among that function's captured variables.
    final int[] captures;

    final int registers;
    final int parameters;

    /// Whether the register after the parameters gets a table of the extra arguments.
    final boolean packsExtras;

    LuaCode(LuaCodeWriter out, LuaExpression.FunctionBody function, int[] captures) {
        this.chunkName = out.chunkName;
        this.instructions = out.instructions.toArray(LuaInstruction[]::new);
        this.constants = out.constants.toArray();
        this.functions = out.functions.toArray(LuaCode[]::new);
        this.captures = captures;
        this.registers = out.registersMax;
        this.parameters = function.parameters().size();
        this.packsExtras = function.extras() != null && !function.usesEllipsis();
    }

    /// Compiles a chunk.
    ///
    /// @param source one character for each byte
    /// @param chunkName begins the position in error messages
    /// @throws LuaSyntaxError if the chunk is not valid
    public static LuaCode compile(String source, String chunkName) {
        return LuaStatementCompiler.compile(
                LuaParser.parse(source), new LuaCodeWriter(chunkName, 0), new int[0]);
    }
}
