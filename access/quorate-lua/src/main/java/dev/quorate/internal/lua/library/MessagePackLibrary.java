package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuffer;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;

/// The table `cmsgpack`, and its encoder. It has neither binary nor extension types.
///
/// @see <a href="https://github.com/msgpack/msgpack/blob/master/spec.md">MessagePack</a>
final class MessagePackLibrary {
    /// A table at this depth is written as nil.
    private static final int DEPTH_MAX = 16;

    private final LuaMeter meter;
    private final LuaBuffer out;

    private MessagePackLibrary(LuaMeter meter) {
        this.meter = meter;
        this.out = new LuaBuffer(meter);
    }

    static LuaTable create(LuaMeter meter) {
        LuaTable library = new LuaTable(meter);
        library.define("pack", MessagePackLibrary::pack);
        library.define("unpack", in -> MessagePackDecoder.unpack(in, 0, 0));
        library.define("unpack_one", in -> MessagePackDecoder.unpack(in, 1, in.integer(2, 0)));
        library.define(
                "unpack_limit",
                in -> MessagePackDecoder.unpack(in, in.integer(2), in.integer(3, 0)));
        library.put("_NAME", "cmsgpack");
        library.put("_VERSION", "lua-cmsgpack 0.4.0");
        return library;
    }

    private static Object pack(LuaArguments in) {
        in.check(in.count() > 0, 0, "MessagePack pack needs input.");
        MessagePackLibrary encoder = new MessagePackLibrary(in.meter());
        for (Object value : in.from(1)) {
            encoder.value(value, 0);
        }
        return encoder.out.finish();
    }

    private void value(Object value, int depth) {
        meter.step(3);
        switch (value) {
            case Boolean truth -> out.add(truth ? 0xc3 : 0xc2);
            case Double number -> number(number);
            case String text -> {
                if (text.length() >= 32 && text.length() <= 0xff) {
                    out.add(0xd9).add(text.length());
                } else {
                    header(text.length(), 32, 0xa0, 0xda);
                }
                out.add(text);
            }
            case LuaTable table when depth < DEPTH_MAX -> table(table, depth + 1);
            default -> out.add(0xc0);
        }
    }

    private void header(int count, int shortLimit, int shortCode, int longCode) {
        if (count < shortLimit) {
            out.add(shortCode | count);
        } else if (count <= 0xffff) {
            out.add(longCode).addBigEndian(count, 2);
        } else {
            out.add(longCode + 1).addBigEndian(count, 4);
        }
    }

    private void number(double number) {
        if (number >= -0x1p63 && number < 0x1p63 && number == Math.rint(number)) {
            integer((long) number);
        } else if ((double) (float) number == number) {
            out.add(0xca).addBigEndian(Float.floatToIntBits((float) number), 4);
        } else {
            out.add(0xcb)
                    .addBigEndian(
                            Double.isNaN(number) ? 0xfff8L << 48 : Double.doubleToLongBits(number),
                            8);
        }
    }

    private void integer(long value) {
        if (value >= -32 && value < 128) {
            out.add((int) value);
            return;
        }
        int bits = Long.SIZE - Long.numberOfLeadingZeros(value < 0 ? ~value << 1 : value);
        int exponent = bits <= 8 ? 0 : bits <= 16 ? 1 : bits <= 32 ? 2 : 3;
        out.add((value < 0 ? 0xd0 : 0xcc) + exponent).addBigEndian(value, 1 << exponent);
    }

    private void table(LuaTable table, int depth) {
        int count = 0;
        double largest = 0;
        for (int at = table.after(-1, meter); at >= 0; at = table.after(at, meter)) {
            count++;
            largest =
                    Math.max(
                            largest,
                            table.keyAt(at) instanceof Double key
                                            && key >= 1
                                            && key == Math.rint(key)
                                    ? key
                                    : Double.MAX_VALUE);
        }
        if (largest == count) {
            header(count, 16, 0x90, 0xdc);
            for (int i = 1; i <= count; i++) {
                value(table.item(i), depth);
            }
            return;
        }
        header(count, 16, 0x80, 0xde);
        for (int at = table.after(-1, meter); at >= 0; at = table.after(at, meter)) {
            value(table.keyAt(at), depth);
            value(table.valueAt(at), depth);
        }
    }
}
