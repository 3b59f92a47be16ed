package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaDialect;
import dev.quorate.internal.lua.vm.LuaTable;
import java.util.ArrayList;
import java.util.List;

/// `cmsgpack.unpack` and its variants.
final class MessagePackDecoder {
    private static final int DEPTH_MAX = 200;

    private final LuaArguments in;
    private final String data;
    private int at;

    private MessagePackDecoder(LuaArguments in, int offset) {
        this.in = in;
        this.data = in.text(1);
        this.at = offset;
    }

    /// Decodes values. Unless limit and offset are both 0, which means all, the first result is the
    /// offset after them, or -1 at the end of the data.
    static Object unpack(LuaArguments in, int limit, int offset) {
        MessagePackDecoder decoder = new MessagePackDecoder(in, offset);
        int length = decoder.data.length();
        if (limit < 0 || offset < 0) {
            throw in.error(
                    "Invalid request to unpack with offset of "
                            + offset
                            + " and limit of "
                            + length
                            + ".");
        }
        if (offset > length) {
            throw in.error("Start offset " + offset + " greater than input length " + length + ".");
        }
        boolean isAll = limit == 0 && offset == 0;
        List<Object> values = new ArrayList<>();
        while (decoder.at < length && (isAll || values.size() < limit)) {
            if (!in.mayReturn(values.size() + 1L)) {
                throw in.error(
                        "stack overflow (too many return values at once; use unpack_one or"
                                + " unpack_limit instead.)");
            }
            values.add(decoder.value(1));
        }
        if (!isAll) {
            values.addFirst(decoder.at == length ? -1.0 : decoder.at);
        }
        return values.toArray();
    }

    private Object value(int depth) {
        if (depth > DEPTH_MAX) {
            throw in.error("data nested too deeply");
        }
        in.meter().step(3);
        int code = (int) unsigned(1);
        if (code < 0x80 || code >= 0xe0) {
            return (double) (byte) code;
        }
        if (code < 0xc0) {
            return code < 0x90
                    ? map(code & 15, depth)
                    : code < 0xa0 ? array(code & 15, depth) : string(code & 31);
        }
        return switch (code) {
            case 0xc0 -> NIL;
            case 0xc2, 0xc3 -> code == 0xc3;
            case 0xca -> (double) Float.intBitsToFloat((int) unsigned(4));
            case 0xcb -> Double.longBitsToDouble(unsigned(8));
            case 0xcc, 0xcd, 0xce, 0xcf ->
                    LuaDialect.WIDE.fromUnsigned(unsigned(1 << (code - 0xcc)));
            case 0xd0 -> (double) (byte) unsigned(1);
            case 0xd1 -> (double) (short) unsigned(2);
            case 0xd2 -> (double) (int) unsigned(4);
            case 0xd3 -> (double) unsigned(8);
            case 0xd9, 0xda, 0xdb -> string(unsigned(1 << (code - 0xd9)));
            case 0xdc, 0xdd -> array(unsigned(2 << (code - 0xdc)), depth);
            case 0xde, 0xdf -> map(unsigned(2 << (code - 0xde)), depth);
            default -> throw in.error("Bad data format in input.");
        };
    }

    /// Passes some bytes and returns the index of the first.
    private int take(long bytes) {
        if (bytes > data.length() - at) {
            throw in.error("Missing bytes in input.");
        }
        at += (int) bytes;
        return at - (int) bytes;
    }

    private long unsigned(int bytes) {
        long value = 0;
        for (int i = take(bytes); i < at; i++) {
            value = value << Byte.SIZE | data.charAt(i);
        }
        return value;
    }

    private Object string(long length) {
        int start = take(length);
        return in.meter().counted(data.substring(start, at));
    }

    private Object array(long count, int depth) {
        LuaTable table = new LuaTable(in.meter());
        for (int i = 1; i <= count; i++) {
            table.item(i, value(depth + 1));
        }
        return table;
    }

    private Object map(long count, int depth) {
        LuaTable table = new LuaTable(in.meter());
        for (long i = 0; i < count; i++) {
            in.machine().operators().rawSet(table, value(depth + 1), value(depth + 1));
        }
        return table;
    }
}
