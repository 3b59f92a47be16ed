package dev.quorate.internal.lua.vm;

import java.util.List;

/// An instruction of a compiled function. Only the compiler changes it.
final class LuaInstruction {
    /// Where an operand comes from, for error messages.
    ///
    /// @param kind such as `local` or `field`; empty if the operand has no name
    record OperandName(String kind, String name) {
        static final OperandName NONE = new OperandName("", "?");
    }

    final LuaOpcode opcode;
    final int a;
    final int b;
    int c;
    int line;
    List<OperandName> names = List.of();

    LuaInstruction(LuaOpcode opcode, int a, int b, int c) {
        this.opcode = opcode;
        this.a = a;
        this.b = b;
        this.c = c;
    }

    /// Sets what an error of this instruction names.
    void describe(int sourceLine, OperandName... operands) {
        line = sourceLine;
        names = List.of(operands);
    }

    OperandName name(int operand) {
        return operand >= 0 && operand < names.size() ? names.get(operand) : OperandName.NONE;
    }
}
