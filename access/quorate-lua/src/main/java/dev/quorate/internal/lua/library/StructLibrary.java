package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.syntax.Numerals;
import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuffer;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;
import java.util.ArrayList;
import java.util.List;

/// The table `struct`: converts between values and binary records. An instance reads one format.
final class StructLibrary {
    private static final int INTEGER_BYTES_MAX = 32;
    private static final long NAN_BITS = 0xfff8L << 48;

    private final LuaArguments in;
    private final LuaDialect dialect;
    private final String format;
    private int at;
    private boolean isBigEndian;
    private int alignment = 1;
    private char option;
    private int size;

    private StructLibrary(LuaArguments in) {
        this.in = in;
        this.dialect = in.machine().dialect();
        this.format = LuaValues.beforeZero(in.text(1));
        in.meter().step(4L * in.text(1).length());
    }

    static LuaTable create(LuaMeter meter) {
        LuaTable library = new LuaTable(meter);
        library.define("pack", in -> new StructLibrary(in).pack());
        library.define("unpack", in -> new StructLibrary(in).unpack());
        library.define("size", in -> new StructLibrary(in).measure());
        return library;
    }

    /// Reads the next field into [#option] and [#size]; false at the end.
    private boolean nextField() {
        while (at < format.length()) {
            option = format.charAt(at++);
            switch (option) {
                case '>', '<' -> isBigEndian = option == '>';
                case ' ' -> {}
                case '!' -> {
                    alignment = number(Double.BYTES);
                    if (Integer.bitCount(alignment) != 1) {
                        throw in.error("alignment " + alignment + " is not a power of 2");
                    }
                }
                default -> {
                    size = fieldSize();
                    return true;
                }
            }
        }
        return false;
    }

    private int fieldSize() {
        return switch (option) {
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'l', 'L', 'T' -> dialect.longBytes();
            case 'f' -> Float.BYTES;
            case 'd' -> Double.BYTES;
            case 'c' -> number(1);
            case 's' -> 0;
            case 'i', 'I' -> {
                int bytes = number(Integer.BYTES);
                if (bytes > INTEGER_BYTES_MAX) {
                    throw in.error(
                            "integral size "
                                    + bytes
                                    + " is larger than limit of "
                                    + INTEGER_BYTES_MAX);
                }
                yield bytes;
            }
            default -> throw in.wrong(1, "invalid format option '" + option + "'");
        };
    }

    private int number(int otherwise) {
        int start = at;
        long value = 0;
        while (at < format.length() && Numerals.isDigit(format.charAt(at))) {
            value = value * 10 + (format.charAt(at++) - '0');
            if (value > Integer.MAX_VALUE) {
                throw in.error("integral size overflow");
            }
        }
        return at == start ? otherwise : (int) value;
    }

    private int padding(long position) {
        int mask = Math.min(size, alignment) - 1;
        return size == 0 || option == 'c' ? 0 : (int) (mask + 1 - (position & mask)) & mask;
    }

    private Object measure() {
        long position = 0;
        while (nextField()) {
            in.check(option != 's', 1, "option 's' has no fixed size");
            in.check(option != 'c' || size > 0, 1, "option 'c0' has no fixed size");
            position += (long) padding(position) + size;
        }
        return (double) position;
    }

    private Object pack() {
        LuaBuffer out = new LuaBuffer(in.meter());
        int argument = 2;
        while (nextField()) {
            out.add("\0".repeat(padding(out.length())));
            if (option == 'x') {
                out.add(0);
            } else if (option == 'c' || option == 's') {
                String text = textAt(argument++);
                in.check(text.length() >= size, argument, "string too short");
                out.add(size == 0 ? text : text.substring(0, size)).add(option == 's' ? "\0" : "");
            } else {
                long bits = bitsOf(numberAt(argument++));
                for (int i = 0; i < size; i++) {
                    int index = isBigEndian ? size - 1 - i : i;
                    out.add(index < Long.BYTES ? (int) (bits >>> (Byte.SIZE * index)) : 0);
                }
            }
        }
        return out.finish();
    }

    private String textAt(int argument) {
        in.check(argument <= in.count(), argument, "string expected, got nil");
        return in.text(argument);
    }

    private double numberAt(int argument) {
        in.check(argument <= in.count(), argument, "number expected, got nil");
        return in.number(argument);
    }

    private long bitsOf(double number) {
        if (option == 'd') {
            return Double.isNaN(number) ? NAN_BITS : Double.doubleToLongBits(number);
        }
        if (option == 'f') {
            return Double.isNaN(number) ? 0xffc0_0000L : Float.floatToIntBits((float) number);
        }
        long bits = number < 0 ? dialect.signed(number) : dialect.unsigned(number);
        return dialect == LuaDialect.NARROW ? bits & 0xffff_ffffL : bits;
    }

    private Object unpack() {
        String data = in.text(2);
        long position = in.offset(3, 1) - 1;
        in.check(position != -1, 3, "offset must be 1 or greater");
        List<Object> values = new ArrayList<>();
        while (nextField()) {
            position += padding(position);
            if (option == 'c' && size == 0) {
                size = lengthBefore(values);
            }
            in.check(
                    position >= 0 && size >= 0 && position <= data.length() - size,
                    2,
                    "data string too short");
            int start = (int) position;
            if (option == 's') {
                size = data.indexOf(0, start) - start + 1;
                if (size <= 0) {
                    throw in.error("unfinished string in data");
                }
            }
            if (option == 'c' || option == 's') {
                values.add(
                        in.meter()
                                .counted(
                                        data.substring(
                                                start, start + size - (option == 's' ? 1 : 0))));
            } else if (option != 'x') {
                values.add(numberIn(data, start));
            }
            if (!in.mayReturn(values.size() + 1L)) {
                throw in.error("stack overflow (too many results)");
            }
            position += size;
        }
        values.add((double) position + 1);
        return values.toArray();
    }

    private int lengthBefore(List<Object> values) {
        Double length =
                values.isEmpty() ? null : in.machine().operators().toNumber(values.removeLast());
        if (length == null) {
            throw in.error("format 'c0' needs a previous size");
        }
        return length.intValue();
    }

    private double numberIn(String data, int start) {
        long bits = 0;
        for (int i = 0; i < size; i++) {
            bits = bits << Byte.SIZE | data.charAt(start + (isBigEndian ? i : size - 1 - i));
        }
        if (option == 'd' || option == 'f') {
            return option == 'd' ? Double.longBitsToDouble(bits) : Float.intBitsToFloat((int) bits);
        }
        if (option < 'a') {
            return dialect.fromUnsigned(bits);
        }
        int unused = Long.SIZE - Byte.SIZE * Math.min(size, dialect.longBytes());
        if (size > dialect.longBytes() && size % dialect.longBytes() != 0) {
            in.meter().doubt("an integer that is wider than C's long");
        }
        return (double) (bits << unused >> unused);
    }
}
