package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;

/// `table.sort`: quicksort with the median of three as its pivot. It is not stable, so the order of
/// its comparisons decides where equal items end up, and must not change.
final class TableSort {
    private final LuaArguments in;
    private final LuaTable table;
    private final Object order;

    private TableSort(LuaArguments in) {
        this.in = in;
        this.table = in.table(1);
        this.order = in.get(2) == NIL ? NIL : in.function(2);
    }

    static Object sort(LuaArguments in) {
        TableSort sort = new TableSort(in);
        sort.range(1, sort.table.length());
        return LuaValues.results();
    }

    /// Recurses into the smaller side only, so the depth is logarithmic.
    private void range(int first, int last) {
        int low = first;
        int high = last;
        while (low < high) {
            swapIfLess(high, low);
            int middle = (low + high) >>> 1;
            if (high - low > 1 && !swapIfLess(middle, low)) {
                swapIfLess(high, middle);
            }
            if (high - low <= 2) {
                return;
            }
            int split = partition(low, middle, high);
            if (split - low < high - split) {
                range(low, split - 1);
                low = split + 1;
            } else {
                range(split + 1, high);
                high = split - 1;
            }
        }
    }

    private int partition(int low, int middle, int high) {
        Object pivot = table.item(middle);
        swap(middle, high - 1);
        int up = low;
        int down = high - 1;
        while (true) {
            while (isLess(table.item(++up), pivot)) {
                requireOrder(up <= high);
            }
            while (isLess(pivot, table.item(--down))) {
                requireOrder(down >= low);
            }
            if (down < up) {
                swap(high - 1, up);
                return up;
            }
            swap(up, down);
        }
    }

    private void requireOrder(boolean isInRange) {
        if (!isInRange) {
            throw in.error("invalid order function for sorting");
        }
    }

    private boolean swapIfLess(int later, int earlier) {
        boolean isLess = isLess(table.item(later), table.item(earlier));
        if (isLess) {
            swap(earlier, later);
        }
        return isLess;
    }

    private void swap(int one, int other) {
        in.meter().step(2);
        Object value = table.item(one);
        table.item(one, table.item(other));
        table.item(other, value);
    }

    private boolean isLess(Object left, Object right) {
        in.meter().step(2);
        return order == NIL
                ? in.machine().operators().isLess(left, right)
                : LuaValues.isTrue(LuaValues.first(in.machine().call(order, left, right)));
    }
}
