package dev.quorate.internal.lua.syntax;

import java.util.List;

/// A statement (Lua manual, §2.4). A `line` is the one that its errors name.
public sealed interface LuaStatement {
    /// `local a, b = …`.
    record Declaration(List<LuaVariable> variables, List<LuaExpression> values)
            implements LuaStatement {}

    /// `local function f`, which is visible in its own body.
    record LocalFunction(LuaVariable variable, LuaExpression function) implements LuaStatement {}

    /// `a, b = …`.
    record Assigning(List<LuaExpression> targets, List<LuaExpression> values, int line)
            implements LuaStatement {}

    /// A call whose results are dropped.
    record CallStatement(LuaExpression.Invocation call) implements LuaStatement {}

    /// `do … end`.
    record DoBlock(List<LuaStatement> body) implements LuaStatement {}

    /// `if`: one block for each condition, and that of `else`.
    record IfChain(
            List<LuaExpression> conditions,
            List<List<LuaStatement>> blocks,
            List<LuaStatement> otherwise)
            implements LuaStatement {}

    /// `while`.
    record WhileLoop(LuaExpression condition, List<LuaStatement> body) implements LuaStatement {}

    /// `repeat`.
    record RepeatLoop(List<LuaStatement> body, LuaExpression condition) implements LuaStatement {}

    /// `for` with start, limit and step.
    record CountingLoop(
            LuaVariable variable, List<LuaExpression> range, List<LuaStatement> body, int line)
            implements LuaStatement {}

    /// `for … in`.
    record IteratorLoop(
            List<LuaVariable> variables,
            List<LuaExpression> values,
            List<LuaStatement> body,
            int line)
            implements LuaStatement {}

    /// `return`.
    record ReturnStatement(List<LuaExpression> values) implements LuaStatement {}

    /// `break`.
    record BreakStatement() implements LuaStatement {}
}
