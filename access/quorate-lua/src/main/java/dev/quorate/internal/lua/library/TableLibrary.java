package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuffer;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;

/// The table `table` (Lua manual, §5.5), with the functions of Lua 5.0 that Redis still has.
final class TableLibrary {
    private TableLibrary() {}

    static LuaTable create(LuaMeter meter) {
        LuaTable library = new LuaTable(meter);
        library.define("concat", TableLibrary::concat);
        library.define("insert", TableLibrary::insert);
        library.define("remove", TableLibrary::remove);
        library.define("maxn", TableLibrary::largestIndex);
        library.define("sort", TableSort::sort);
        library.define("getn", in -> (double) in.table(1).length());
        library.define("foreach", TableLibrary::forEachField);
        library.define("foreachi", TableLibrary::forEachItem);
        library.define(
                "setn",
                in -> {
                    in.table(1);
                    throw in.error("'setn' is obsolete");
                });
        return library;
    }

    private static Object concat(LuaArguments in) {
        String separator = in.text(2, "");
        LuaTable table = in.table(1);
        int first = in.integer(3, 1);
        int last = in.get(4) == NIL ? table.length() : in.integer(4);
        LuaBuffer out = new LuaBuffer(in.meter());
        for (long i = first; i <= last; i++) {
            Object item = table.item((int) i);
            if (!LuaValues.isText(item)) {
                throw in.error(
                        "invalid value ("
                                + LuaValues.typeOf(item)
                                + ") at index "
                                + i
                                + " in table for 'concat'");
            }
            out.add(in.machine().operators().toText(item)).add(i < last ? separator : "");
        }
        return out.finish();
    }

    private static Object insert(LuaArguments in) {
        LuaTable table = in.table(1);
        int end = table.length() + 1;
        if (in.count() != 2 && in.count() != 3) {
            throw in.error("wrong number of arguments to 'insert'");
        }
        int position = in.count() == 2 ? end : in.integer(2);
        in.machine().operators().checkWritable(table);
        for (int i = end; i > position; i--) {
            in.meter().step(2);
            table.item(i, table.item(i - 1));
        }
        table.item(position, in.get(in.count()));
        return LuaValues.results();
    }

    private static Object remove(LuaArguments in) {
        LuaTable table = in.table(1);
        int last = table.length();
        int position = in.integer(2, last);
        if (position < 1 || position > last) {
            return LuaValues.results();
        }
        Object removed = table.item(position);
        in.meter().step(2 * (last - position + 1L));
        for (int i = position; i < last; i++) {
            table.item(i, table.item(i + 1));
        }
        table.item(last, NIL);
        return removed;
    }

    private static Object largestIndex(LuaArguments in) {
        LuaTable table = in.table(1);
        double largest = 0;
        for (int at = table.after(-1, in.meter()); at >= 0; at = table.after(at, in.meter())) {
            if (table.keyAt(at) instanceof Double index && index > largest) {
                largest = index;
            }
        }
        return largest;
    }

    private static Object forEachField(LuaArguments in) {
        LuaTable table = in.table(1);
        Object visitor = in.function(2);
        int at = table.after(-1, in.meter());
        while (at >= 0) {
            Object key = table.keyAt(at);
            Object result = LuaValues.first(in.machine().call(visitor, key, table.valueAt(at)));
            if (result != NIL) {
                return result;
            }
            at = table.afterKey(key, in.machine());
        }
        return LuaValues.results();
    }

    private static Object forEachItem(LuaArguments in) {
        LuaTable table = in.table(1);
        int last = table.length();
        Object visitor = in.function(2);
        for (int i = 1; i <= last; i++) {
            Object result = LuaValues.first(in.machine().call(visitor, (double) i, table.item(i)));
            if (result != NIL) {
                return result;
            }
        }
        return LuaValues.results();
    }
}
