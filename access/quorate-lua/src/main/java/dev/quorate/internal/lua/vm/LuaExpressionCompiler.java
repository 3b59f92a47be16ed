package dev.quorate.internal.lua.vm;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.syntax.LuaExpression;
import dev.quorate.internal.lua.syntax.LuaSyntaxError;
import dev.quorate.internal.lua.syntax.LuaVariable;
import java.util.ArrayList;
import java.util.List;

/// Compiles the expressions of one function.
final class LuaExpressionCompiler {
    /// Chains such as `a + b + …` are deep trees, although the parser does not recurse for them.
    /// Event loops compile, too, and have stacks of 1 MiB.
    private static final int DEPTH_MAX = 250;

    private static final int ITEMS_PER_STORE = 50;

    private final LuaCodeWriter out;
    private final List<LuaVariable> captured;

    LuaExpressionCompiler(LuaCodeWriter out, List<LuaVariable> captured) {
        this.out = out;
        this.captured = captured;
    }

    /// Evaluates into a new register, and returns it.
    int push(LuaExpression value) {
        if (++out.depth > DEPTH_MAX) {
            throw new LuaSyntaxError(out.line, LuaSyntaxError.TOO_COMPLEX);
        }
        int target = out.top;
        switch (value) {
            case LuaExpression.Invocation call -> call(call, LuaOpcode.CALL, 1);
            case LuaExpression.Ellipsis _ -> pushOpen(value, 1);
            case LuaExpression.Parenthesized(LuaExpression inner) -> push(inner);
            case LuaExpression.TableLiteral table -> table(table.fields());
            case LuaExpression.Infixed infixed when infixed.operator().equals("..") ->
                    concatenation(infixed);
            case LuaExpression.Infixed infixed when isLogical(infixed) -> logical(infixed);
            default -> single(value, target);
        }
        out.top = target;
        out.depth--;
        return out.reserve(1);
    }

    /// Evaluates into the register of a variable, which the expression may read.
    void assign(LuaExpression value, int target) {
        if (value instanceof LuaExpression.Indexed
                || (value instanceof LuaExpression.Infixed infixed
                        && !isLogical(infixed)
                        && !infixed.operator().equals(".."))) {
            single(value, target);
        } else {
            out.emit(LuaOpcode.MOVE, target, operand(value), 0);
        }
    }

    /// A constant, the register of a variable, or else a new register with the value.
    int operand(LuaExpression value) {
        return switch (value) {
            case LuaExpression.NilLiteral _ -> out.constant(NIL);
            case LuaExpression.ValueLiteral(Object constant) -> out.constant(constant);
            case LuaExpression.LocalName(LuaVariable variable) when !variable.isCaptured() ->
                    out.registerOf(variable);
            default -> push(value);
        };
    }

    /// Operands in their order, except that local variables are read last: a call in a later
    /// operand may change them, and Lua 5.1 uses the new value.
    int[] operands(LuaExpression... values) {
        int[] operands = new int[values.length];
        for (int i = 0; i < values.length; i++) {
            if (!(values[i] instanceof LuaExpression.LocalName)) {
                operands[i] = operand(values[i]);
            }
        }
        for (int i = 0; i < values.length; i++) {
            if (values[i] instanceof LuaExpression.LocalName) {
                operands[i] = operand(values[i]);
            }
        }
        return operands;
    }

    /// Pushes all values of a list, and returns their count as instructions have it.
    int pushAll(List<LuaExpression> values, int before) {
        for (int i = 0; i < values.size(); i++) {
            if (i == values.size() - 1 && values.get(i).isOpen()) {
                pushOpen(values.get(i), -1);
                return ~(before + values.size());
            }
            push(values.get(i));
        }
        return before + values.size();
    }

    /// Pushes a list, cut or filled with nil, and returns the first register.
    int pushExactly(List<LuaExpression> values, int count) {
        int first = out.top;
        for (int i = 0; i < values.size(); i++) {
            if (i == values.size() - 1 && values.get(i).isOpen()) {
                pushOpen(values.get(i), Math.max(0, count - i));
            } else {
                push(values.get(i));
            }
        }
        while (out.top < first + count) {
            push(new LuaExpression.NilLiteral());
        }
        out.top = first + count;
        return first;
    }

    private void pushOpen(LuaExpression value, int wanted) {
        int first = out.top;
        if (value instanceof LuaExpression.Invocation call) {
            call(call, LuaOpcode.CALL, wanted);
        } else {
            out.emit(LuaOpcode.EXTRAS, first, 0, wanted);
        }
        out.top = first;
        out.reserve(Math.abs(wanted));
    }

    void call(LuaExpression.Invocation call, LuaOpcode opcode, int wanted) {
        out.line = call.line();
        int function = push(call.target());
        LuaInstruction.OperandName name = nameOf(call.target());
        String method = call.method();
        if (method != null) {
            out.emit(LuaOpcode.MOVE, out.reserve(1), function, 0);
            out.emit(LuaOpcode.GET_FIELD, function, function, out.constant(method))
                    .describe(call.line(), name);
            name = new LuaInstruction.OperandName("method", method);
        }
        int count = pushAll(call.arguments(), method == null ? 0 : 1);
        out.emit(opcode, function, count, wanted).describe(call.line(), name);
    }

    /// Compiles an expression whose last instruction is the only one that writes the target.
    private void single(LuaExpression value, int target) {
        switch (value) {
            case LuaExpression.LocalName(LuaVariable variable) when variable.isCaptured() ->
                    out.emit(LuaOpcode.GET_CELL, target, out.registerOf(variable), 0);
            case LuaExpression.OuterName(_, int index) ->
                    out.emit(LuaOpcode.GET_OUTER, target, index, 0);
            case LuaExpression.GlobalName(String name, int line) ->
                    out.emit(LuaOpcode.GET_GLOBAL, target, out.constant(name), 0).describe(line);
            case LuaExpression.Indexed(LuaExpression table, LuaExpression key, int line) -> {
                int[] operands = operands(table, key);
                out.emit(LuaOpcode.GET_FIELD, target, operands[0], operands[1])
                        .describe(line, nameOf(table));
            }
            case LuaExpression.Prefixed(String operator, LuaExpression operand, int line) -> {
                LuaOpcode opcode =
                        switch (operator) {
                            case "-" -> LuaOpcode.NEGATE;
                            case "#" -> LuaOpcode.LENGTH;
                            default -> LuaOpcode.NOT;
                        };
                out.emit(opcode, target, operand(operand), 0).describe(line, nameOf(operand));
            }
            case LuaExpression.Infixed infixed -> binary(infixed, target);
            case LuaExpression.FunctionBody function -> closure(function, target);
            default -> out.emit(LuaOpcode.MOVE, target, operand(value), 0);
        }
    }

    private void binary(LuaExpression.Infixed value, int target) {
        out.line = value.line();
        LuaOpcode opcode =
                switch (value.operator()) {
                    case "+" -> LuaOpcode.ADD;
                    case "-" -> LuaOpcode.SUBTRACT;
                    case "*" -> LuaOpcode.MULTIPLY;
                    case "/" -> LuaOpcode.DIVIDE;
                    case "%" -> LuaOpcode.MODULO;
                    case "^" -> LuaOpcode.POWER;
                    case "==" -> LuaOpcode.EQUAL;
                    case "~=" -> LuaOpcode.NOT_EQUAL;
                    case "<", ">" -> LuaOpcode.LESS;
                    default -> LuaOpcode.LESS_OR_EQUAL;
                };
        int[] operands = operands(value.left(), value.right());
        int first = value.operator().startsWith(">") ? 1 : 0;
        out.emit(opcode, target, operands[first], operands[1 - first])
                .describe(value.line(), nameOf(value.left()), nameOf(value.right()));
    }

    private static boolean isLogical(LuaExpression.Infixed value) {
        return value.operator().equals("and") || value.operator().equals("or");
    }

    private void logical(LuaExpression.Infixed value) {
        int result = push(value.left());
        LuaOpcode opcode =
                value.operator().equals("or") ? LuaOpcode.JUMP_IF : LuaOpcode.JUMP_UNLESS;
        LuaInstruction skip = out.emit(opcode, 0, result, 0);
        out.top = result;
        push(value.right());
        out.land(skip);
    }

    private void concatenation(LuaExpression.Infixed value) {
        int first = out.top;
        List<LuaInstruction.OperandName> names = new ArrayList<>();
        LuaExpression rest = value;
        while (rest instanceof LuaExpression.Infixed next && next.operator().equals("..")) {
            push(next.left());
            names.add(nameOf(next.left()));
            rest = next.right();
        }
        push(rest);
        names.add(nameOf(rest));
        out.emit(LuaOpcode.CONCATENATE, first, names.size(), 0)
                .describe(value.line(), names.toArray(LuaInstruction.OperandName[]::new));
    }

    /// The first sizes of a table and the order of its stores decide the order of `next`.
    private void table(List<LuaExpression.TableField> fields) {
        int keyed = (int) fields.stream().filter(field -> field.key() != null).count();
        boolean isOpen =
                !fields.isEmpty()
                        && fields.getLast().key() == null
                        && fields.getLast().value().isOpen();
        int closed = fields.size() - (isOpen ? 1 : 0);
        int table = out.reserve(1);
        out.emit(LuaOpcode.NEW_TABLE, table, roundedSize(closed - keyed), roundedSize(keyed));
        int stored = 0;
        for (LuaExpression.TableField field : fields.subList(0, closed)) {
            LuaExpression key = field.key();
            if (key != null) {
                int top = out.top;
                int[] operands = operands(key, field.value());
                out.emit(LuaOpcode.SET_FIELD, table, operands[0], operands[1])
                        .describe(field.line());
                out.top = top;
            } else if (push(field.value()) - table == ITEMS_PER_STORE) {
                out.emit(LuaOpcode.SET_ITEMS, table, ITEMS_PER_STORE, stored);
                stored += ITEMS_PER_STORE;
                out.top = table + 1;
            }
        }
        int rest =
                pushAll(
                        isOpen ? List.of(fields.getLast().value()) : List.of(),
                        out.top - table - 1);
        if (rest != 0) {
            out.emit(LuaOpcode.SET_ITEMS, table, rest, stored);
        }
    }

    /// Rounds up to four significant bits.
    private static int roundedSize(int size) {
        int dropped = Math.max(0, Integer.SIZE - Integer.numberOfLeadingZeros(size) - 4);
        return Math.ceilDiv(size, 1 << dropped) << dropped;
    }

    private void closure(LuaExpression.FunctionBody function, int target) {
        int[] captures = new int[function.captured().size()];
        for (int i = 0; i < captures.length; i++) {
            LuaVariable variable = function.captured().get(i);
            int outer = captured.indexOf(variable);
            captures[i] = outer < 0 ? out.registerOf(variable) : ~outer;
        }
        LuaCodeWriter inner = new LuaCodeWriter(out.chunkName, out.depth);
        out.functions.add(LuaStatementCompiler.compile(function, inner, captures));
        out.emit(LuaOpcode.CLOSURE, target, out.functions.size() - 1, 0);
    }

    static LuaInstruction.OperandName nameOf(LuaExpression value) {
        return switch (value) {
            case LuaExpression.LocalName(LuaVariable variable) ->
                    new LuaInstruction.OperandName("local", variable.name());
            case LuaExpression.OuterName(LuaVariable variable, _) ->
                    new LuaInstruction.OperandName("upvalue", variable.name());
            case LuaExpression.GlobalName(String name, _) ->
                    new LuaInstruction.OperandName("global", name);
            case LuaExpression.Indexed(_, LuaExpression key, _) ->
                    new LuaInstruction.OperandName(
                            "field",
                            key instanceof LuaExpression.ValueLiteral(String name) ? name : "?");
            case LuaExpression.Parenthesized(LuaExpression inner) -> nameOf(inner);
            default -> LuaInstruction.OperandName.NONE;
        };
    }
}
