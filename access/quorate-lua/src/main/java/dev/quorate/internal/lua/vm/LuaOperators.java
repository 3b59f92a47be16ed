package dev.quorate.internal.lua.vm;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.syntax.Numerals;
import org.jspecify.annotations.Nullable;

/// The operators of Lua, with their conversions and metamethods (Lua manual, §2.2.1 and §2.8).
public final class LuaOperators {
    private static final int CHAIN_MAX = 100;

    private final LuaMachine machine;
    private final LuaMeter meter;
    private final LuaTable stringMetatable;

    LuaOperators(LuaMachine machine, LuaMeter meter, LuaTable stringMetatable) {
        this.machine = machine;
        this.meter = meter;
        this.stringMetatable = stringMetatable;
    }

    public @Nullable LuaTable metatableOf(Object value) {
        return switch (value) {
            case LuaTable table -> table.metatable();
            case String _ -> stringMetatable;
            case LuaUserdata userdata -> userdata.metatable;
            default -> null;
        };
    }

    /// A field of a value's metatable, or nil.
    public Object metamethod(Object value, String event) {
        LuaTable metatable = metatableOf(value);
        return metatable == null ? NIL : metatable.get(event);
    }

    /// A number, or the one that a string means; otherwise null.
    public @Nullable Double toNumber(Object value) {
        if (value instanceof String text) {
            meter.step(4 + text.length() / 2);
            return Numerals.parse(text);
        }
        return value instanceof Double number ? number : null;
    }

    /// The text of a string or a number.
    public String toText(Object value) {
        return value instanceof Double number
                ? NumberFormats.general(number, 14, meter)
                : (String) value;
    }

    /// `container[key]`.
    public Object get(Object container, Object key) {
        Object present = container;
        for (int links = 0; links < CHAIN_MAX; links++) {
            if (present instanceof LuaTable table) {
                Object value = table.get(key);
                if (value != NIL || table.metatable() == null) {
                    return value;
                }
            }
            meter.step(2);
            Object handler = metamethod(present, "__index");
            if (handler == NIL) {
                if (present instanceof LuaTable) {
                    return NIL;
                }
                throw machine.typeFault("index", present, links == 0 ? 0 : -1);
            }
            if (LuaValues.isFunction(handler)) {
                return LuaValues.first(machine.call(handler, present, key));
            }
            present = handler;
        }
        throw machine.fault("loop in gettable");
    }

    /// `container[key] = value`.
    public void set(Object container, Object key, Object value) {
        Object present = container;
        for (int links = 0; links < CHAIN_MAX; links++) {
            Object handler = metamethod(present, "__newindex");
            if (present instanceof LuaTable table) {
                if (handler == NIL || table.get(key) != NIL) {
                    rawSet(table, key, value);
                    return;
                }
                // in Lua 5.1 the key takes a slot before the metamethod runs
                rawSet(table, key, NIL);
            } else if (handler == NIL) {
                throw machine.typeFault("index", present, links == 0 ? 0 : -1);
            }
            if (LuaValues.isFunction(handler)) {
                machine.call(handler, present, key, value);
                return;
            }
            present = handler;
        }
        throw machine.fault("loop in settable");
    }

    /// `rawset`.
    public void rawSet(LuaTable table, Object key, Object value) {
        checkWritable(table);
        if (key == NIL || (key instanceof Double number && number.isNaN())) {
            throw machine.fault(key == NIL ? "table index is nil" : "table index is NaN");
        }
        meter.step(1);
        table.put(key, value);
    }

    public void checkWritable(LuaTable table) {
        if (table.isReadOnly()) {
            throw machine.fault("Attempt to modify a readonly table");
        }
    }

    Object arithmetic(LuaOpcode operator, Object left, Object right) {
        if (left instanceof Double x && right instanceof Double y) {
            return compute(operator, x, y);
        }
        Double x = toNumber(left);
        Double y = toNumber(right);
        if (x != null && y != null) {
            return compute(operator, x, y);
        }
        String event =
                switch (operator) {
                    case ADD -> "__add";
                    case SUBTRACT -> "__sub";
                    case MULTIPLY -> "__mul";
                    case DIVIDE -> "__div";
                    case MODULO -> "__mod";
                    case POWER -> "__pow";
                    default -> "__unm";
                };
        Object handler = eitherHandler(left, right, event);
        if (handler == NIL) {
            throw machine.typeFault(
                    "perform arithmetic on", x == null ? left : right, x == null ? 0 : 1);
        }
        return LuaValues.first(machine.call(handler, left, right));
    }

    private double compute(LuaOpcode operator, double x, double y) {
        return switch (operator) {
            case ADD -> x + y;
            case SUBTRACT -> x - y;
            case MULTIPLY -> x * y;
            case DIVIDE -> x / y;
            case MODULO -> x - Math.floor(x / y) * y;
            case POWER -> power(x, y);
            default -> -x;
        };
    }

    /// `x ^ y`. C libraries agree on it only where the result is exact or a single division.
    public double power(double x, double y) {
        meter.step(2);
        if (x == 1 || (x == -1 && Double.isInfinite(y))) {
            return 1;
        }
        double result = StrictMath.pow(x, y);
        boolean isExact =
                y == Math.rint(y)
                        ? x == 2
                                || (x == Math.rint(x)
                                        && y >= 0
                                        && Math.abs(result) < 1e23
                                        && (x == 10 || Math.abs(result) < 0x1p53))
                        : y == 0.5
                                && x < 0x1p48
                                && x == Math.rint(x)
                                && result == Math.rint(result);
        if (!isExact && Double.isFinite(result)) {
            meter.doubt("the rounding of a power");
        }
        return result;
    }

    private Object eitherHandler(Object left, Object right, String event) {
        Object handler = metamethod(left, event);
        return handler == NIL ? metamethod(right, event) : handler;
    }

    Object length(Object value) {
        if (value instanceof String text) {
            return (double) text.length();
        }
        if (value instanceof LuaTable table) {
            return (double) table.length();
        }
        Object handler = metamethod(value, "__len");
        if (handler == NIL) {
            throw machine.typeFault("get length of", value, 0);
        }
        return LuaValues.first(machine.call(handler, value, NIL));
    }

    /// Joins values from the right; each run of strings and numbers is copied once.
    Object concatenate(Object[] parts) {
        int last = parts.length - 1;
        while (last > 0) {
            int first = last;
            while (first > 0
                    && LuaValues.isText(parts[last])
                    && LuaValues.isText(parts[first - 1])) {
                first--;
            }
            if (first < last) {
                parts[first] = join(parts, first, last);
            } else {
                first--;
                Object handler = eitherHandler(parts[first], parts[last], "__concat");
                if (handler == NIL) {
                    int wrong = LuaValues.isText(parts[first]) ? last : first;
                    throw machine.typeFault("concatenate", parts[wrong], wrong);
                }
                parts[first] = LuaValues.first(machine.call(handler, parts[first], parts[last]));
            }
            last = first;
        }
        return parts[0];
    }

    private String join(Object[] parts, int first, int last) {
        String[] texts = new String[last - first + 1];
        long length = 0;
        for (int i = 0; i < texts.length; i++) {
            texts[i] = toText(parts[first + i]);
            length += texts[i].length();
        }
        meter.newString(length);
        return texts.length == 2 ? texts[0].concat(texts[1]) : String.join("", texts);
    }

    /// `rawequal`.
    public boolean isSame(Object left, Object right) {
        if (left instanceof Double x && right instanceof Double y) {
            return x.doubleValue() == y.doubleValue();
        }
        if (left instanceof String x && right instanceof String y && x.length() == y.length()) {
            meter.step(x.length() / 256);
        }
        return left.equals(right);
    }

    boolean isEqual(Object left, Object right) {
        if (isSame(left, right)) {
            return true;
        }
        Object handler = left instanceof LuaObject ? commonHandler(left, right, "__eq") : NIL;
        return handler != NIL && holds(handler, left, right);
    }

    /// `left < right`.
    public boolean isLess(Object left, Object right) {
        if (left instanceof Double x && right instanceof Double y) {
            return x < y;
        }
        if (left instanceof String x && right instanceof String y) {
            return compare(x, y) < 0;
        }
        Object handler = commonHandler(left, right, "__lt");
        if (handler == NIL) {
            throw unordered(left, right);
        }
        return holds(handler, left, right);
    }

    boolean isAtMost(Object left, Object right) {
        if (left instanceof Double x && right instanceof Double y) {
            return x <= y;
        }
        if (left instanceof String x && right instanceof String y) {
            return compare(x, y) <= 0;
        }
        Object handler = commonHandler(left, right, "__le");
        if (handler != NIL) {
            return holds(handler, left, right);
        }
        handler = commonHandler(left, right, "__lt");
        if (handler == NIL) {
            throw unordered(left, right);
        }
        return !holds(handler, right, left);
    }

    private int compare(String left, String right) {
        meter.copy(Math.min(left.length(), right.length()));
        return left.compareTo(right);
    }

    private Object commonHandler(Object left, Object right, String event) {
        Object handler = metamethod(left, event);
        return left.getClass() == right.getClass() && isSame(handler, metamethod(right, event))
                ? handler
                : NIL;
    }

    private boolean holds(Object handler, Object first, Object second) {
        return LuaValues.isTrue(LuaValues.first(machine.call(handler, first, second)));
    }

    private LuaError unordered(Object left, Object right) {
        String first = LuaValues.typeOf(left);
        String second = LuaValues.typeOf(right);
        return machine.fault(
                "attempt to compare "
                        + (first.equals(second)
                                ? "two " + first + " values"
                                : first + " with " + second));
    }
}
