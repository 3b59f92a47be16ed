package dev.quorate.internal.lua.vm;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import org.jspecify.annotations.Nullable;

/// A call in progress. Frames are on the heap, so calls between Lua functions use no Java stack.
final class LuaFrame {
    /// A [LuaClosure] or a [LuaBuiltin].
    final LuaObject function;

    final @Nullable LuaFrame caller;
    final int depth;
    final Object[] registers;
    Object[] extras = LuaValues.NONE;

    /// The index of the next instruction.
    int next;

    /// Number of frames that this one has replaced by tail calls.
    int replaced;

    LuaFrame(LuaObject function, @Nullable LuaFrame caller, Object[] registers) {
        this.function = function;
        this.caller = caller;
        this.depth = caller == null ? 1 : caller.depth + 1;
        this.registers = registers;
    }

    /// The instruction that is being executed; null in a library function.
    @Nullable LuaInstruction instruction() {
        return function instanceof LuaClosure closure
                ? closure.code.instructions[Math.max(0, next - 1)]
                : null;
    }

    /// The start of an error message; empty in a library function.
    String position() {
        LuaInstruction instruction = instruction();
        return instruction != null && function instanceof LuaClosure closure
                ? closure.code.chunkName + ":" + instruction.line + ": "
                : "";
    }

    /// Stores the results of the call or the `...` that is being executed.
    void receive(LuaInstruction instruction, Object[] results) {
        if (instruction.c < 0) {
            registers[instruction.a] = results;
        }
        for (int i = 0; i < instruction.c; i++) {
            registers[instruction.a + i] = i < results.length ? results[i] : NIL;
        }
    }

    /// The values in some registers.
    ///
    /// @param count as in [LuaOpcode]
    Object[] values(int first, int count) {
        if (count >= 0) {
            Object[] values = new Object[count];
            System.arraycopy(registers, first, values, 0, count);
            return values;
        }
        int fixed = ~count - 1;
        Object[] rest = (Object[]) registers[first + fixed];
        Object[] values = new Object[fixed + rest.length];
        System.arraycopy(registers, first, values, 0, fixed);
        System.arraycopy(rest, 0, values, fixed, rest.length);
        return values;
    }
}
