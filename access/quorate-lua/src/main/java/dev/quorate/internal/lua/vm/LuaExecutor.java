package dev.quorate.internal.lua.vm;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes instructions. Each costs one step, and its operation may count more.
final class LuaExecutor {
    private final LuaMachine machine;
    private final LuaMeter meter;
    private final LuaOperators operators;

    LuaExecutor(LuaMachine machine, LuaMeter meter, LuaOperators operators) {
        this.machine = machine;
        this.meter = meter;
        this.operators = operators;
    }

    /// Runs a thread until it yields or returns to a frame, and returns the values that it passes.
    Object[] run(LuaCoroutine thread, @Nullable LuaFrame until) {
        int baseDepth = until == null ? 0 : until.depth;
        while (true) {
            LuaFrame frame = Objects.requireNonNull(thread.frame);
            LuaInstruction last = runToTransfer(frame, (LuaClosure) frame.function);
            if (last.opcode != LuaOpcode.RETURN) {
                call(thread, frame, last);
                if (thread.yielded != null) {
                    return thread.yielded;
                }
                continue;
            }
            Object[] results = frame.values(last.a, last.b);
            meter.step(1 + results.length / 2);
            LuaFrame caller = frame.caller;
            thread.frame = caller;
            if (caller == null || caller.depth == baseDepth) {
                return results;
            }
            caller.receive(Objects.requireNonNull(caller.instruction()), results);
        }
    }

    private void call(LuaCoroutine thread, LuaFrame frame, LuaInstruction call) {
        boolean isTail = call.opcode == LuaOpcode.TAIL_CALL;
        Object[] arguments = frame.values(call.a + 1, call.b);
        Object[] results =
                machine.begin(frame.registers[call.a], arguments, isTail ? frame.caller : frame, 0);
        if (results != null) {
            meter.step(results.length / 4);
            frame.receive(call, results);
        } else if (isTail) {
            Objects.requireNonNull(thread.frame).replaced = frame.replaced + 1;
        }
    }

    /// Executes the instructions of a frame up to a call or a return, and returns that one.
    private LuaInstruction runToTransfer(LuaFrame frame, LuaClosure closure) {
        LuaInstruction[] code = closure.code.instructions;
        Object[] k = closure.code.constants;
        Object[] r = frame.registers;
        while (true) {
            LuaInstruction i = code[frame.next++];
            meter.step(1);
            switch (i.opcode) {
                case MOVE -> r[i.a] = at(r, k, i.b);
                case GET_CELL -> r[i.a] = ((LuaCell) r[i.b]).value;
                case SET_CELL -> ((LuaCell) r[i.a]).value = at(r, k, i.b);
                case GET_OUTER -> r[i.a] = closure.cells[i.b].value;
                case SET_OUTER -> closure.cells[i.a].value = at(r, k, i.b);
                case GET_GLOBAL -> r[i.a] = operators.get(closure.environment(), k[~i.b]);
                case SET_GLOBAL -> operators.set(closure.environment(), k[~i.a], at(r, k, i.b));
                case GET_FIELD -> r[i.a] = operators.get(at(r, k, i.b), at(r, k, i.c));
                case SET_FIELD -> operators.set(at(r, k, i.a), at(r, k, i.b), at(r, k, i.c));
                case ADD, SUBTRACT, MULTIPLY, DIVIDE, MODULO, POWER ->
                        r[i.a] = operators.arithmetic(i.opcode, at(r, k, i.b), at(r, k, i.c));
                case NEGATE ->
                        r[i.a] = operators.arithmetic(i.opcode, at(r, k, i.b), at(r, k, i.b));
                case NOT -> r[i.a] = !LuaValues.isTrue(at(r, k, i.b));
                case LENGTH -> r[i.a] = operators.length(at(r, k, i.b));
                case CONCATENATE -> r[i.a] = operators.concatenate(frame.values(i.a, i.b));
                case EQUAL -> r[i.a] = operators.isEqual(at(r, k, i.b), at(r, k, i.c));
                case NOT_EQUAL -> r[i.a] = !operators.isEqual(at(r, k, i.b), at(r, k, i.c));
                case LESS -> r[i.a] = operators.isLess(at(r, k, i.b), at(r, k, i.c));
                case LESS_OR_EQUAL -> r[i.a] = operators.isAtMost(at(r, k, i.b), at(r, k, i.c));
                case JUMP -> frame.next = i.c;
                case JUMP_IF -> frame.next = LuaValues.isTrue(at(r, k, i.b)) ? i.c : frame.next;
                case JUMP_UNLESS -> frame.next = LuaValues.isTrue(at(r, k, i.b)) ? frame.next : i.c;
                case COUNT_START -> startCount(frame, i);
                case COUNT_NEXT -> count(frame, i);
                case ITERATE -> {
                    r[i.a + 2] = r[i.a + 3];
                    frame.next = r[i.a + 3] == NIL ? frame.next : i.c;
                }
                case NEW_CELL -> {
                    meter.allocate(LuaMeter.SLOT_BYTES);
                    r[i.a] = new LuaCell(r[i.a]);
                }
                case NEW_TABLE -> r[i.a] = new LuaTable(meter, i.b, i.c);
                case SET_ITEMS -> setItems((LuaTable) r[i.a], i.c, frame.values(i.a + 1, i.b));
                case CLOSURE -> r[i.a] = instantiate(closure.code.functions[i.b], closure, r);
                case EXTRAS -> {
                    meter.step(i.c < 0 ? 0 : i.c / 4);
                    frame.receive(i, frame.extras);
                }
                case CALL, TAIL_CALL, RETURN -> {
                    return i;
                }
            }
        }
    }

    private static Object at(Object[] registers, Object[] constants, int operand) {
        return operand >= 0 ? registers[operand] : constants[~operand];
    }

    private void startCount(LuaFrame frame, LuaInstruction loop) {
        Object[] registers = frame.registers;
        double start = loopNumber(registers[loop.a], "initial value");
        registers[loop.a + 1] = loopNumber(registers[loop.a + 1], "limit");
        double step = loopNumber(registers[loop.a + 2], "step");
        registers[loop.a + 2] = step;
        registers[loop.a] = start - step;
        frame.next = loop.c;
    }

    private double loopNumber(Object value, String role) {
        Double number = operators.toNumber(value);
        if (number == null) {
            throw machine.fault("'for' " + role + " must be a number");
        }
        return number;
    }

    private static void count(LuaFrame frame, LuaInstruction loop) {
        Object[] registers = frame.registers;
        double step = (Double) registers[loop.a + 2];
        double limit = (Double) registers[loop.a + 1];
        double value = (Double) registers[loop.a] + step;
        if (step > 0 ? value <= limit : value >= limit) {
            registers[loop.a] = value;
            registers[loop.a + 3] = registers[loop.a];
            frame.next = loop.c;
        }
    }

    private void setItems(LuaTable table, int before, Object[] items) {
        meter.step(items.length / 2);
        table.reserveItems(before + items.length);
        System.arraycopy(items, 0, table.array, before, items.length);
    }

    private LuaClosure instantiate(LuaCode code, LuaClosure outer, Object[] registers) {
        LuaCell[] cells = new LuaCell[code.captures.length];
        meter.step(cells.length);
        for (int i = 0; i < cells.length; i++) {
            int place = code.captures[i];
            cells[i] = place >= 0 ? (LuaCell) registers[place] : outer.cells[~place];
        }
        return new LuaClosure(meter, code, cells, outer.environment());
    }
}
