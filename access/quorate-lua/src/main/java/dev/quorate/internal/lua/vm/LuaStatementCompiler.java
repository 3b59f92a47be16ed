package dev.quorate.internal.lua.vm;

import dev.quorate.internal.lua.syntax.LuaExpression;
import dev.quorate.internal.lua.syntax.LuaStatement;
import dev.quorate.internal.lua.syntax.LuaVariable;
import java.util.ArrayList;
import java.util.List;

/// Compiles the statements of one function. A variable that inner functions use is in a cell, which
/// each execution of its declaration creates anew.
final class LuaStatementCompiler {
    private final LuaCodeWriter out;
    private final LuaExpressionCompiler expressions;

    /// The jumps out of the innermost loop.
    private List<LuaInstruction> breaks = new ArrayList<>();

    private LuaStatementCompiler(LuaCodeWriter out, List<LuaVariable> captured) {
        this.out = out;
        this.expressions = new LuaExpressionCompiler(out, captured);
    }

    static LuaCode compile(LuaExpression.FunctionBody function, LuaCodeWriter out, int[] captures) {
        function.parameters().forEach(parameter -> out.bind(parameter, out.reserve(1)));
        LuaVariable extras = function.extras();
        if (extras != null) {
            out.bind(extras, out.reserve(1));
        }
        new LuaStatementCompiler(out, function.captured()).block(function.body());
        out.emit(LuaOpcode.RETURN, 0, 0, 0);
        return new LuaCode(out, function, captures);
    }

    private void block(List<LuaStatement> body) {
        int top = out.top;
        body.forEach(this::statement);
        out.top = top;
    }

    private void statement(LuaStatement statement) {
        int top = out.top;
        switch (statement) {
            case LuaStatement.Declaration(
                            List<LuaVariable> variables,
                            List<LuaExpression> values) -> {
                bind(variables, expressions.pushExactly(values, variables.size()));
                top = out.top;
            }
            case LuaStatement.LocalFunction(LuaVariable variable, LuaExpression function) -> {
                out.bind(variable, expressions.push(new LuaExpression.NilLiteral()));
                top = out.top;
                assign(new LuaExpression.LocalName(variable), function, 0);
            }
            case LuaStatement.Assigning assigning -> assignment(assigning);
            case LuaStatement.CallStatement(LuaExpression.Invocation call) ->
                    expressions.call(call, LuaOpcode.CALL, 0);
            case LuaStatement.DoBlock(List<LuaStatement> body) -> block(body);
            case LuaStatement.IfChain chain -> ifChain(chain);
            case LuaStatement.WhileLoop loop -> breakable(() -> whileLoop(loop));
            case LuaStatement.RepeatLoop loop -> breakable(() -> repeatLoop(loop));
            case LuaStatement.CountingLoop loop -> breakable(() -> countingLoop(loop));
            case LuaStatement.IteratorLoop loop -> breakable(() -> iteratorLoop(loop));
            case LuaStatement.ReturnStatement(List<LuaExpression> values) -> returning(values);
            case LuaStatement.BreakStatement _ -> breaks.add(out.emit(LuaOpcode.JUMP, 0, 0, 0));
        }
        out.top = top;
    }

    private void bind(List<LuaVariable> variables, int first) {
        for (int i = 0; i < variables.size(); i++) {
            out.bind(variables.get(i), first + i);
        }
    }

    /// Evaluates tables, keys and values from the left, and stores from the right.
    private void assignment(LuaStatement.Assigning statement) {
        List<LuaExpression> targets = statement.targets();
        if (targets.size() == 1 && statement.values().size() == 1) {
            assign(targets.getFirst(), statement.values().getFirst(), statement.line());
            return;
        }
        int[] tables = new int[targets.size()];
        int[] keys = new int[targets.size()];
        for (int i = 0; i < tables.length; i++) {
            if (targets.get(i)
                    instanceof LuaExpression.Indexed(LuaExpression table, LuaExpression key, _)) {
                tables[i] = expressions.push(table);
                keys[i] = expressions.push(key);
            }
        }
        int first = expressions.pushExactly(statement.values(), targets.size());
        for (int i = tables.length - 1; i >= 0; i--) {
            if (targets.get(i) instanceof LuaExpression.Indexed(LuaExpression table, _, _)) {
                out.emit(LuaOpcode.SET_FIELD, tables[i], keys[i], first + i)
                        .describe(statement.line(), LuaExpressionCompiler.nameOf(table));
            } else {
                store(targets.get(i), first + i, statement.line());
            }
        }
    }

    private void assign(LuaExpression target, LuaExpression value, int line) {
        if (target instanceof LuaExpression.Indexed(LuaExpression table, LuaExpression key, _)) {
            int[] operands = expressions.operands(table, key, value);
            out.emit(LuaOpcode.SET_FIELD, operands[0], operands[1], operands[2])
                    .describe(line, LuaExpressionCompiler.nameOf(table));
        } else if (target instanceof LuaExpression.LocalName(LuaVariable variable)
                && !variable.isCaptured()) {
            expressions.assign(value, out.registerOf(variable));
        } else {
            store(target, expressions.operand(value), line);
        }
    }

    private void store(LuaExpression name, int value, int line) {
        switch (name) {
            case LuaExpression.LocalName(LuaVariable variable) ->
                    out.emit(
                            variable.isCaptured() ? LuaOpcode.SET_CELL : LuaOpcode.MOVE,
                            out.registerOf(variable),
                            value,
                            0);
            case LuaExpression.OuterName(_, int index) ->
                    out.emit(LuaOpcode.SET_OUTER, index, value, 0);
            case LuaExpression.GlobalName(String global, _) ->
                    out.emit(LuaOpcode.SET_GLOBAL, out.constant(global), value, 0).describe(line);
            default -> throw new IllegalArgumentException("not a name: " + name);
        }
    }

    private LuaInstruction jumpUnless(LuaExpression condition) {
        int top = out.top;
        LuaInstruction jump = out.emit(LuaOpcode.JUMP_UNLESS, 0, expressions.operand(condition), 0);
        out.top = top;
        return jump;
    }

    private void ifChain(LuaStatement.IfChain chain) {
        List<LuaInstruction> exits = new ArrayList<>();
        for (int i = 0; i < chain.conditions().size(); i++) {
            LuaInstruction skip = jumpUnless(chain.conditions().get(i));
            block(chain.blocks().get(i));
            if (i + 1 < chain.conditions().size() || !chain.otherwise().isEmpty()) {
                exits.add(out.emit(LuaOpcode.JUMP, 0, 0, 0));
            }
            out.land(skip);
        }
        block(chain.otherwise());
        exits.forEach(out::land);
    }

    private void breakable(Runnable loop) {
        List<LuaInstruction> outer = breaks;
        breaks = new ArrayList<>();
        loop.run();
        breaks.forEach(out::land);
        breaks = outer;
    }

    private void whileLoop(LuaStatement.WhileLoop loop) {
        int start = out.instructions.size();
        breaks.add(jumpUnless(loop.condition()));
        block(loop.body());
        out.emit(LuaOpcode.JUMP, 0, 0, start);
    }

    private void repeatLoop(LuaStatement.RepeatLoop loop) {
        int start = out.instructions.size();
        loop.body().forEach(this::statement);
        jumpUnless(loop.condition()).c = start;
    }

    private void countingLoop(LuaStatement.CountingLoop loop) {
        int state = expressions.pushExactly(loop.range(), 3);
        LuaInstruction entry = out.emit(LuaOpcode.COUNT_START, state, 0, 0);
        entry.describe(loop.line());
        int start = out.instructions.size();
        out.bind(loop.variable(), out.reserve(1));
        block(loop.body());
        out.land(entry);
        out.emit(LuaOpcode.COUNT_NEXT, state, 0, start);
    }

    private void iteratorLoop(LuaStatement.IteratorLoop loop) {
        int state = expressions.pushExactly(loop.values(), 3);
        LuaInstruction entry = out.emit(LuaOpcode.JUMP, 0, 0, 0);
        int start = out.instructions.size();
        bind(loop.variables(), out.reserve(loop.variables().size()));
        block(loop.body());
        out.land(entry);
        out.top = state + 3;
        for (int i = 0; i < 3; i++) {
            out.emit(LuaOpcode.MOVE, out.reserve(1), state + i, 0);
        }
        out.emit(LuaOpcode.CALL, state + 3, 2, loop.variables().size())
                .describe(loop.line(), new LuaInstruction.OperandName("", "(for generator)"));
        out.emit(LuaOpcode.ITERATE, state, 0, start);
    }

    private void returning(List<LuaExpression> values) {
        int first = out.top;
        if (values.size() == 1 && values.getFirst() instanceof LuaExpression.Invocation call) {
            // a library function returns to this function, which then returns its results
            expressions.call(call, LuaOpcode.TAIL_CALL, -1);
            out.emit(LuaOpcode.RETURN, first, ~1, 0);
        } else {
            out.emit(LuaOpcode.RETURN, first, expressions.pushAll(values, 0), 0);
        }
    }
}
