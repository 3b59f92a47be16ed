package dev.quorate.internal.lua.vm;

/// What an instruction does with its fields `a`, `b` and `c`. `a` is the register of the result
/// unless noted. An operand is a register, or the complement of a constant's index. A count is
/// complemented if the last of its registers holds an array of any number of values.
enum LuaOpcode {
    MOVE,
    /// Puts the value of register `a` into a new cell there.
    NEW_CELL,
    GET_CELL,
    SET_CELL,
    GET_OUTER,
    SET_OUTER,
    GET_GLOBAL,
    /// Sets the global with the name `a` to `b`.
    SET_GLOBAL,
    GET_FIELD,
    /// `a[b] = c`.
    SET_FIELD,
    /// A table with room for `b` items and `c` other fields.
    NEW_TABLE,
    /// Stores the `b` values after the table `a`, which has `c` items so far.
    SET_ITEMS,
    ADD,
    SUBTRACT,
    MULTIPLY,
    DIVIDE,
    MODULO,
    POWER,
    NEGATE,
    NOT,
    LENGTH,
    /// Joins the `b` values from `a` on.
    CONCATENATE,
    EQUAL,
    NOT_EQUAL,
    LESS,
    LESS_OR_EQUAL,
    /// Continues at instruction `c`, as all jumps and loops do.
    JUMP,
    JUMP_IF,
    JUMP_UNLESS,
    /// Calls `a` with the `b` values after it, for `c` results; -1 for an array of all.
    CALL,
    TAIL_CALL,
    RETURN,
    /// Checks start, limit and step in the registers from `a` on.
    COUNT_START,
    COUNT_NEXT,
    /// Continues a loop whose iterator, state and control value are in the registers from `a` on.
    ITERATE,
    CLOSURE,
    /// `c` of the extra arguments; -1 for an array of all.
    EXTRAS
}
