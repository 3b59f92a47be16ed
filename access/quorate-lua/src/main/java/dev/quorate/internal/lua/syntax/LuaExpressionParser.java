package dev.quorate.internal.lua.syntax;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses expressions by the precedence of their operators (Lua manual, §2.5.6).
final class LuaExpressionParser {
    private static final int UNARY = 7;

    private final LuaLexer in;
    private final LuaParser statements;

    LuaExpressionParser(LuaLexer in, LuaParser statements) {
        this.in = in;
        this.statements = statements;
    }

    List<LuaExpression> list() {
        List<LuaExpression> all = new ArrayList<>();
        do {
            all.add(one());
        } while (in.accept(","));
        return all;
    }

    LuaExpression one() {
        return above(0);
    }

    /// An expression whose operators bind more tightly than the given precedence.
    private LuaExpression above(int precedence) {
        statements.enter();
        LuaExpression left = in.is("not") || in.is("-") || in.is("#") ? prefixed() : simple();
        while (precedence(in.token().kind()) > precedence) {
            String operator = in.take().kind();
            boolean groupsRight = operator.equals("..") || operator.equals("^");
            LuaExpression right = above(precedence(operator) - (groupsRight ? 1 : 0));
            left = infixed(operator, left, right);
        }
        statements.leave();
        return left;
    }

    /// Computes arithmetic on numerals at once, as Lua 5.1 does: that shows in the sign of a zero.
    private LuaExpression infixed(String operator, LuaExpression left, LuaExpression right) {
        if (left instanceof LuaExpression.ValueLiteral(Double x)
                && right instanceof LuaExpression.ValueLiteral(Double y)) {
            double result =
                    switch (operator) {
                        case "+" -> x + y;
                        case "-" -> x - y;
                        case "*" -> x * y;
                        case "/" -> x / y;
                        default -> Double.NaN;
                    };
            if (Double.isFinite(result)) {
                return new LuaExpression.ValueLiteral(result);
            }
        }
        return new LuaExpression.Infixed(operator, left, right, in.previousLine());
    }

    private static int precedence(String operator) {
        return switch (operator) {
            case "or" -> 1;
            case "and" -> 2;
            case "<", ">", "<=", ">=", "~=", "==" -> 3;
            case ".." -> 4;
            case "+", "-" -> 5;
            case "*", "/", "%" -> 6;
            case "^" -> UNARY + 1;
            default -> 0;
        };
    }

    private LuaExpression prefixed() {
        String operator = in.take().kind();
        LuaExpression operand = above(UNARY);
        if (operator.equals("-") && operand instanceof LuaExpression.ValueLiteral(Double number)) {
            return new LuaExpression.ValueLiteral(-number);
        }
        return new LuaExpression.Prefixed(operator, operand, in.previousLine());
    }

    private LuaExpression simple() {
        return switch (in.token().kind()) {
            case LuaLexer.NUMBER, LuaLexer.STRING ->
                    new LuaExpression.ValueLiteral(in.take().value());
            case "true", "false" -> new LuaExpression.ValueLiteral(in.take().kind().equals("true"));
            case "nil" -> {
                in.take();
                yield new LuaExpression.NilLiteral();
            }
            case "..." -> {
                if (!statements.scope().hasEllipsis) {
                    throw in.error("cannot use '...' outside a vararg function");
                }
                in.take();
                statements.scope().usesEllipsis = true;
                yield new LuaExpression.Ellipsis();
            }
            case "{" -> table();
            case "function" -> {
                in.take();
                yield statements.function(List.of(), in.token().line());
            }
            default -> suffixed();
        };
    }

    /// A name or parentheses, with any number of indexes and calls.
    LuaExpression suffixed() {
        LuaExpression value = primary();
        while (true) {
            if (in.accept(".")) {
                LuaExpression key = new LuaExpression.ValueLiteral(in.name());
                value = new LuaExpression.Indexed(value, key, in.previousLine());
            } else if (in.accept("[")) {
                LuaExpression key = one();
                in.expect("]");
                value = new LuaExpression.Indexed(value, key, in.previousLine());
            } else if (in.accept(":")) {
                value = call(value, in.name());
            } else if (in.is("(") || in.is("{") || in.is(LuaLexer.STRING)) {
                value = call(value, null);
            } else {
                return value;
            }
        }
    }

    private LuaExpression primary() {
        int line = in.token().line();
        if (in.is(LuaLexer.NAME)) {
            return statements.scope().resolve(in.name(), line);
        }
        if (!in.accept("(")) {
            throw in.error("unexpected symbol");
        }
        LuaExpression inner = one();
        in.close(")", "(", line);
        return new LuaExpression.Parenthesized(inner);
    }

    private LuaExpression call(LuaExpression target, @Nullable String method) {
        int line = in.token().line();
        List<LuaExpression> arguments;
        if (in.is("{") || in.is(LuaLexer.STRING)) {
            arguments = List.of(simple());
        } else if (!in.is("(")) {
            throw in.error("function arguments expected");
        } else if (line != in.previousLine()) {
            throw in.error("ambiguous syntax (function call x new statement)");
        } else {
            in.take();
            arguments = in.is(")") ? List.of() : list();
            in.close(")", "(", line);
        }
        return new LuaExpression.Invocation(target, method, arguments, line);
    }

    private LuaExpression table() {
        int line = in.take().line();
        List<LuaExpression.TableField> fields = new ArrayList<>();
        while (!in.is("}")) {
            LuaExpression key = fieldKey();
            LuaExpression value = one();
            fields.add(new LuaExpression.TableField(key, value, in.previousLine()));
            if (!in.accept(",") && !in.accept(";")) {
                break;
            }
        }
        in.close("}", "{", line);
        return new LuaExpression.TableLiteral(fields);
    }

    private @Nullable LuaExpression fieldKey() {
        LuaExpression key;
        if (in.is(LuaLexer.NAME) && in.isFollowedBy("=")) {
            key = new LuaExpression.ValueLiteral(in.name());
        } else if (in.accept("[")) {
            key = one();
            in.expect("]");
        } else {
            return null;
        }
        in.expect("=");
        return key;
    }
}
