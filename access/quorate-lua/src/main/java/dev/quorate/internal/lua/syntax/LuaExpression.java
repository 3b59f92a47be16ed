package dev.quorate.internal.lua.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression (Lua manual, §2.5). A `line` is the one that its errors name.
public sealed interface LuaExpression {
    /// `nil`.
    record NilLiteral() implements LuaExpression {}

    /// A boolean, number or string.
    record ValueLiteral(Object value) implements LuaExpression {}

    /// `...`.
    record Ellipsis() implements LuaExpression {}

    /// A variable of the present function.
    record LocalName(LuaVariable variable) implements LuaExpression {}

    /// A variable of an outer function, by its index in [FunctionBody#captured].
    record OuterName(LuaVariable variable, int index) implements LuaExpression {}

    /// A field of the function's environment.
    record GlobalName(String name, int line) implements LuaExpression {}

    /// `table[key]`.
    record Indexed(LuaExpression table, LuaExpression key, int line) implements LuaExpression {}

    /// A call; with a `method`, `target` is the receiver.
    record Invocation(
            LuaExpression target, @Nullable String method, List<LuaExpression> arguments, int line)
            implements LuaExpression {}

    /// An expression in parentheses, which has one value.
    record Parenthesized(LuaExpression inner) implements LuaExpression {}

    /// `not`, `-` or `#`.
    record Prefixed(String operator, LuaExpression operand, int line) implements LuaExpression {}

    /// An operator with two operands.
    record Infixed(String operator, LuaExpression left, LuaExpression right, int line)
            implements LuaExpression {}

    /// A table constructor.
    record TableLiteral(List<TableField> fields) implements LuaExpression {}

    /// A field of a constructor; without a key, the next item of its list.
    record TableField(@Nullable LuaExpression key, LuaExpression value, int line) {}

    /// A function, or a chunk.
    ///
    /// @param extras the variable `arg` of a function with `...` among its parameters
    /// @param usesEllipsis if false, `arg` is a table of the extra arguments
    record FunctionBody(
            List<LuaVariable> parameters,
            @Nullable LuaVariable extras,
            boolean usesEllipsis,
            List<LuaVariable> captured,
            List<LuaStatement> body)
            implements LuaExpression {}

    /// Whether it may have any number of values.
    default boolean isOpen() {
        return this instanceof Invocation || this instanceof Ellipsis;
    }
}
