package dev.quorate.internal.lua.vm;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Measures the memory that a script can still reach.
///
/// Whether equal strings are one Java object depends on the JDK. So they count once, and the census
/// replaces them by one object, which makes that true.
final class LuaCensus {
    private final LuaMeter meter;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<String, String> strings = new HashMap<>();
    private final Deque<Object> open = new ArrayDeque<>();
    private long bytes;

    private LuaCensus(LuaMeter meter) {
        this.meter = meter;
    }

    static long reachableBytes(LuaMeter meter, Object... roots) {
        LuaCensus census = new LuaCensus(meter);
        census.slots(roots);
        while (!census.open.isEmpty()) {
            census.visit(census.open.pop());
        }
        return census.bytes;
    }

    private void visit(Object object) {
        meter.step(2);
        bytes += LuaMeter.OBJECT_BYTES;
        switch (object) {
            case LuaTable table -> {
                if (!table.isReadOnly()) {
                    slots(table.array);
                    slots(table.keys);
                    slots(table.values);
                    reach(table.metatable());
                }
            }
            case LuaClosure closure -> {
                bytes += (long) LuaMeter.SLOT_BYTES * closure.cells.length;
                Arrays.stream(closure.cells).forEach(this::reach);
                reach(closure.environment());
                reach(closure.code);
            }
            case LuaCode code -> {
                bytes += 64L * code.instructions.length;
                slots(code.constants.clone());
                Arrays.stream(code.functions).forEach(this::reach);
            }
            case LuaCell cell -> cell.value = single(cell.value);
            case LuaBuiltin builtin -> slots(builtin.kept);
            case LuaUserdata userdata -> reach(userdata.metatable);
            case LuaCoroutine coroutine -> {
                reach(coroutine.function);
                reach(coroutine.frame);
                reach(coroutine.resumer);
            }
            case LuaFrame frame -> {
                reach(frame.function);
                reach(frame.caller);
                slots(frame.registers);
                slots(frame.extras);
            }
            default -> slots((Object[]) object);
        }
    }

    private void slots(Object[] values) {
        meter.step(values.length / 4);
        bytes += (long) LuaMeter.SLOT_BYTES * values.length;
        for (int i = 0; i < values.length; i++) {
            values[i] = single(values[i]);
        }
    }

    private Object single(Object value) {
        if (!(value instanceof String text)) {
            reach(value);
            return value;
        }
        meter.step(1 + text.length() / 256);
        String first = strings.putIfAbsent(text, text);
        if (first != null) {
            return first;
        }
        bytes += LuaMeter.STRING_BYTES + text.length();
        return text;
    }

    private void reach(@Nullable Object value) {
        if (value != null
                && value != NIL
                && !(value instanceof Double)
                && !(value instanceof Boolean)
                && seen.add(value)) {
            open.push(value);
        }
    }
}
