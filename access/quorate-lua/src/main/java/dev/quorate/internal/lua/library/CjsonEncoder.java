package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuffer;
import dev.quorate.internal.lua.vm.LuaError;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaUserdata;
import dev.quorate.internal.lua.vm.LuaValues;
import dev.quorate.internal.lua.vm.NumberFormats;
import java.util.HexFormat;

/// `cjson.encode`.
final class CjsonEncoder {
    private final LuaArguments in;
    private final CjsonLibrary settings;
    private final LuaBuffer out;

    private CjsonEncoder(LuaArguments in, CjsonLibrary settings) {
        this.in = in;
        this.settings = settings;
        this.out = new LuaBuffer(in.meter());
    }

    static String encode(LuaArguments in, CjsonLibrary settings) {
        CjsonEncoder encoder = new CjsonEncoder(in, settings);
        encoder.value(in.get(1), 1);
        return encoder.out.finish();
    }

    /// The two methods that recurse are small, and so are their frames.
    private void value(Object value, int depth) {
        if (value instanceof LuaTable table) {
            table(table, depth);
        } else {
            scalar(value);
        }
    }

    private void scalar(Object value) {
        in.meter().step(2);
        switch (value) {
            case String text -> string(text);
            case Double number -> number(number);
            case Boolean truth -> out.add(truth.toString());
            default -> {
                if (value != NIL && !value.equals(LuaUserdata.NULL)) {
                    throw refused(value, "type not supported");
                }
                out.add("null");
            }
        }
    }

    private LuaError refused(Object value, String cause) {
        return in.error("Cannot serialise " + LuaValues.typeOf(value) + ": " + cause);
    }

    private void string(String text) {
        out.add('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int known = c > '\\' ? -1 : "\"\\/\b\f\n\r\t".indexOf(c);
            if (known >= 0) {
                out.add('\\').add("\"\\/bfnrt".charAt(known));
            } else if (c < ' ' || c == 127) {
                out.add("\\u").add(HexFormat.of().toHexDigits(c));
            } else {
                out.add(c);
            }
        }
        out.add('"');
    }

    private void number(double number) {
        int invalid =
                Double.isFinite(number)
                        ? 1
                        : settings.value(CjsonLibrary.CjsonSetting.ENCODE_INVALID);
        if (invalid == 0) {
            throw refused(number, "must not be NaN or Inf");
        }
        int digits = settings.value(CjsonLibrary.CjsonSetting.PRECISION);
        out.add(
                invalid == 2
                        ? "null"
                        : Double.isNaN(number)
                                ? "nan"
                                : NumberFormats.general(number, digits, in.meter()));
    }

    private void table(LuaTable table, int depth) {
        int length = open(table, depth);
        for (int at = next(table, length, -1); at >= 0; at = next(table, length, at)) {
            value(length > 0 ? table.item(at + 1) : table.valueAt(at), depth + 1);
        }
    }

    /// Writes the opening bracket, and returns the [#arrayLength].
    private int open(LuaTable table, int depth) {
        in.meter().step(2);
        if (depth
                > Math.min(
                        CjsonLibrary.DEPTH_MAX,
                        settings.value(CjsonLibrary.CjsonSetting.ENCODE_DEPTH))) {
            throw in.error("Cannot serialise, excessive nesting (" + depth + ")");
        }
        int length = arrayLength(table);
        out.add(length > 0 ? '[' : '{');
        return length;
    }

    /// Writes what precedes the next value and returns its position, or closes and returns -1.
    private int next(LuaTable table, int length, int before) {
        int at = length > 0 ? before + 1 : table.after(before, in.meter());
        if (at < 0 || (length > 0 && at == length)) {
            out.add(length > 0 ? ']' : '}');
            return -1;
        }
        if (before >= 0) {
            out.add(',');
        }
        if (length == 0) {
            key(table.keyAt(at));
        }
        return at;
    }

    private void key(Object key) {
        if (key instanceof Double number) {
            out.add('"');
            number(number);
            out.add('"');
        } else if (key instanceof String text) {
            string(text);
        } else {
            throw refused(key, "table key must be a number or string");
        }
        out.add(':');
    }

    /// The largest key if the table is written as an array, otherwise 0.
    private int arrayLength(LuaTable table) {
        int largest = 0;
        long count = 0;
        for (int at = table.after(-1, in.meter()); at >= 0; at = table.after(at, in.meter())) {
            if (!(table.keyAt(at) instanceof Double key && key >= 1 && Math.floor(key) == key)) {
                return 0;
            }
            // an index beyond 32 bits becomes negative in C, and the table then an object
            largest = key <= largest ? largest : key < 0x1p31 ? key.intValue() : Integer.MIN_VALUE;
            count++;
        }
        int ratio = settings.value(CjsonLibrary.CjsonSetting.SPARSE_RATIO);
        if (ratio == 0
                || largest <= count * ratio
                || largest <= settings.value(CjsonLibrary.CjsonSetting.SPARSE_SAFE)) {
            return Math.max(0, largest);
        }
        if (settings.value(CjsonLibrary.CjsonSetting.SPARSE_CONVERT) == 0) {
            throw refused(table, "excessively sparse array");
        }
        return 0;
    }
}
