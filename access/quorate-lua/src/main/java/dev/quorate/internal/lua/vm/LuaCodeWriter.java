package dev.quorate.internal.lua.vm;

import dev.quorate.internal.lua.syntax.LuaSyntaxError;
import dev.quorate.internal.lua.syntax.LuaVariable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Collects instructions and constants of one function, and assigns its registers like a stack.
final class LuaCodeWriter {
    private static final int REGISTERS_MAX = 250;

    final String chunkName;
    final List<LuaInstruction> instructions = new ArrayList<>();
    final List<Object> constants = new ArrayList<>();
    final List<LuaCode> functions = new ArrayList<>();
    final IdentityHashMap<LuaVariable, Integer> variables = new IdentityHashMap<>();
    int registersMax;

    /// The first free register.
    int top;

    /// Depth of the compiler's recursion.
    int depth;

    /// The line of the last call or operator, for errors of the compiler.
    int line = 1;

    private final Map<Object, Integer> constantIndexes = new HashMap<>();

    LuaCodeWriter(String chunkName, int depth) {
        this.chunkName = chunkName;
        this.depth = depth;
    }

    LuaInstruction emit(LuaOpcode opcode, int a, int b, int c) {
        LuaInstruction instruction = new LuaInstruction(opcode, a, b, c);
        instructions.add(instruction);
        return instruction;
    }

    /// Makes a jump lead to the next instruction.
    void land(LuaInstruction jump) {
        jump.c = instructions.size();
    }

    /// Takes registers and returns the first.
    int reserve(int count) {
        top += count;
        if (top >= REGISTERS_MAX) {
            throw new LuaSyntaxError(line, LuaSyntaxError.TOO_COMPLEX);
        }
        registersMax = Math.max(registersMax, top);
        return top - count;
    }

    /// The operand for a constant. As in Lua 5.1, the first zero of a function decides the sign of
    /// all.
    int constant(Object value) {
        Object key = value instanceof Double number ? (Object) (number + 0.0) : value;
        Integer index = constantIndexes.putIfAbsent(key, constants.size());
        if (index != null) {
            return ~index;
        }
        constants.add(value);
        return ~(constants.size() - 1);
    }

    int registerOf(LuaVariable variable) {
        return Objects.requireNonNull(variables.get(variable));
    }

    /// Makes a register with its first value the place of a variable.
    void bind(LuaVariable variable, int register) {
        variables.put(variable, register);
        if (variable.isCaptured()) {
            emit(LuaOpcode.NEW_CELL, register, 0, 0);
        }
    }
}
