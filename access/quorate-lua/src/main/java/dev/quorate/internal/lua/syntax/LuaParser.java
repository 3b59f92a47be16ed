package dev.quorate.internal.lua.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Parses the statements of a chunk (Lua manual, §8).
public final class LuaParser {
    private static final int LEVELS_MAX = 198;
    private static final Set<String> BLOCK_ENDS =
            Set.of("else", "elseif", "end", "until", LuaLexer.END);

    private final LuaLexer in;
    private final LuaExpressionParser expressions;
    private FunctionScope scope = new FunctionScope(null, 0);
    private int levels;

    private LuaParser(String source) {
        in = new LuaLexer(source);
        expressions = new LuaExpressionParser(in, this);
    }

    /// Parses a chunk.
    ///
    /// @param source one character for each byte
    /// @throws LuaSyntaxError if it is not valid
    public static LuaExpression.FunctionBody parse(String source) {
        LuaParser parser = new LuaParser(source);
        parser.scope.hasEllipsis = true;
        List<LuaStatement> body = parser.statements();
        parser.in.expect(LuaLexer.END);
        return new LuaExpression.FunctionBody(List.of(), null, true, List.of(), body);
    }

    FunctionScope scope() {
        return scope;
    }

    /// Limits the recursion of the parser.
    void enter() {
        if (++levels > LEVELS_MAX) {
            throw new LuaSyntaxError(in.token().line(), LuaSyntaxError.TOO_DEEP);
        }
    }

    void leave() {
        levels--;
    }

    /// Parses parameters and body.
    ///
    /// @param implicit parameters before those in the text
    LuaExpression function(List<LuaVariable> implicit, int line) {
        FunctionScope outer = scope;
        FunctionScope inner = new FunctionScope(outer, line);
        scope = inner;
        List<LuaVariable> parameters = new ArrayList<>(implicit);
        in.expect("(");
        if (!in.is(")")) {
            do {
                if (in.accept("...")) {
                    inner.hasEllipsis = true;
                } else if (in.is(LuaLexer.NAME)) {
                    parameters.add(new LuaVariable(in.name()));
                } else {
                    throw in.error("<name> or '...' expected");
                }
            } while (!inner.hasEllipsis && in.accept(","));
        }
        declare(parameters);
        LuaVariable extras = inner.hasEllipsis ? new LuaVariable("arg") : null;
        if (extras != null) {
            declare(List.of(extras));
        }
        in.expect(")");
        List<LuaStatement> body = statements();
        in.close("end", "function", line);
        scope = outer;
        return new LuaExpression.FunctionBody(
                parameters, extras, inner.usesEllipsis, inner.captured, body);
    }

    private void declare(List<LuaVariable> variables) {
        scope.declare(variables, in.token().line());
    }

    private List<LuaStatement> statements() {
        enter();
        List<LuaStatement> all = new ArrayList<>();
        boolean isLast = false;
        while (!isLast && !BLOCK_ENDS.contains(in.token().kind())) {
            isLast = in.is("return") || in.is("break");
            all.add(statement());
            in.accept(";");
        }
        leave();
        return all;
    }

    private List<LuaStatement> block() {
        int mark = scope.mark();
        List<LuaStatement> body = statements();
        scope.release(mark);
        return body;
    }

    private LuaStatement statement() {
        int line = in.token().line();
        return switch (in.token().kind()) {
            case "if" -> ifChain(line);
            case "while" -> {
                in.take();
                LuaExpression condition = expressions.one();
                yield new LuaStatement.WhileLoop(condition, loopBody(List.of(), "while", line));
            }
            case "do" -> {
                in.take();
                List<LuaStatement> body = block();
                in.close("end", "do", line);
                yield new LuaStatement.DoBlock(body);
            }
            case "for" -> forLoop(line);
            case "repeat" -> repeatLoop(line);
            case "function" -> namedFunction(line);
            case "local" -> local();
            case "return" -> {
                in.take();
                boolean isEmpty = in.is(";") || BLOCK_ENDS.contains(in.token().kind());
                yield new LuaStatement.ReturnStatement(isEmpty ? List.of() : expressions.list());
            }
            case "break" -> {
                in.take();
                if (scope.loops == 0) {
                    throw in.error("no loop to break");
                }
                yield new LuaStatement.BreakStatement();
            }
            default -> callOrAssignment();
        };
    }

    private LuaStatement ifChain(int line) {
        List<LuaExpression> conditions = new ArrayList<>();
        List<List<LuaStatement>> blocks = new ArrayList<>();
        do {
            in.take();
            conditions.add(expressions.one());
            in.expect("then");
            blocks.add(block());
        } while (in.is("elseif"));
        List<LuaStatement> otherwise = in.accept("else") ? block() : List.of();
        in.close("end", "if", line);
        return new LuaStatement.IfChain(conditions, blocks, otherwise);
    }

    private List<LuaStatement> loopBody(List<LuaVariable> variables, String opener, int line) {
        in.expect("do");
        int mark = scope.mark();
        declare(variables);
        scope.loops++;
        List<LuaStatement> body = statements();
        scope.loops--;
        scope.release(mark);
        in.close("end", opener, line);
        return body;
    }

    private LuaStatement forLoop(int line) {
        in.take();
        List<LuaVariable> variables = names();
        if (variables.size() == 1 && in.accept("=")) {
            LuaExpression start = expressions.one();
            in.expect(",");
            LuaExpression limit = expressions.one();
            LuaExpression step =
                    in.accept(",") ? expressions.one() : new LuaExpression.ValueLiteral(1.0);
            int bodyLine = in.token().line();
            return new LuaStatement.CountingLoop(
                    variables.getFirst(),
                    List.of(start, limit, step),
                    loopBody(variables, "for", line),
                    bodyLine);
        }
        if (variables.size() == 1 && !in.is("in")) {
            throw in.error("'=' or 'in' expected");
        }
        in.expect("in");
        int valuesLine = in.token().line();
        List<LuaExpression> values = expressions.list();
        return new LuaStatement.IteratorLoop(
                variables, values, loopBody(variables, "for", line), valuesLine);
    }

    private List<LuaVariable> names() {
        List<LuaVariable> variables = new ArrayList<>();
        do {
            variables.add(new LuaVariable(in.name()));
        } while (in.accept(","));
        return variables;
    }

    private LuaStatement repeatLoop(int line) {
        in.take();
        int mark = scope.mark();
        scope.loops++;
        List<LuaStatement> body = statements();
        scope.loops--;
        in.close("until", "repeat", line);
        LuaExpression condition = expressions.one();
        scope.release(mark);
        return new LuaStatement.RepeatLoop(body, condition);
    }

    private LuaStatement namedFunction(int line) {
        in.take();
        LuaExpression target = scope.resolve(in.name(), line);
        boolean isMethod = false;
        while (!isMethod && (in.is(".") || in.is(":"))) {
            isMethod = in.take().kind().equals(":");
            target =
                    new LuaExpression.Indexed(
                            target, new LuaExpression.ValueLiteral(in.name()), line);
        }
        LuaExpression function =
                function(isMethod ? List.of(new LuaVariable("self")) : List.of(), line);
        return new LuaStatement.Assigning(List.of(target), List.of(function), line);
    }

    private LuaStatement local() {
        in.take();
        if (in.accept("function")) {
            LuaVariable variable = new LuaVariable(in.name());
            declare(List.of(variable));
            return new LuaStatement.LocalFunction(variable, function(List.of(), in.token().line()));
        }
        List<LuaVariable> variables = names();
        List<LuaExpression> values = in.accept("=") ? expressions.list() : List.of();
        declare(variables);
        return new LuaStatement.Declaration(variables, values);
    }

    private LuaStatement callOrAssignment() {
        LuaExpression first = expressions.suffixed();
        if (first instanceof LuaExpression.Invocation call) {
            return new LuaStatement.CallStatement(call);
        }
        List<LuaExpression> targets = new ArrayList<>(List.of(assignable(first)));
        while (in.accept(",")) {
            targets.add(assignable(expressions.suffixed()));
        }
        in.expect("=");
        List<LuaExpression> values = expressions.list();
        return new LuaStatement.Assigning(targets, values, in.previousLine());
    }

    private LuaExpression assignable(LuaExpression target) {
        if (target instanceof LuaExpression.Invocation
                || target instanceof LuaExpression.Parenthesized) {
            throw in.error("syntax error");
        }
        return target;
    }
}
