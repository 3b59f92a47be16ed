package dev.quorate.internal.lua.vm;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A table: an array for the keys from 1 on, and a scatter table with chains for the others.
///
/// Scripts see the layout, in the order of `next` and in the length of a table with holes, and they
/// write what they see. So hashes, the choice of free slots and the sizes after growth are part of
/// the semantics of log entries: they give the same layout as Lua 5.1 in Redis 7.0.
public final class LuaTable extends LuaObject {
    private static final int[] NO_LINKS = {};
    private static final int END = -1;
    private static final int ARRAY_BITS_MAX = 26;

    /// The WebAssembly engine has not collected garbage before a script had allocated this much.
    private static final int UNCOLLECTED_BYTES = 16 << 10;

    /// No read-only table has a longer key. Their reads are not counted, so they must be short.
    private static final int SHARED_NAME_MAX = 64;

    Object[] array;
    Object[] keys = LuaValues.NONE;
    Object[] values = LuaValues.NONE;
    private int[] links = NO_LINKS;

    /// All slots from this one on have been used.
    private int usedFrom;

    private final LuaMeter meter;
    private @Nullable LuaTable metatable;
    private boolean isReadOnly;

    /// Whether the layout in the WebAssembly engine has depended on addresses or on its collector.
    private boolean isOrderInDoubt;

    public LuaTable(LuaMeter meter) {
        this(meter, 0, 0);
    }

    /// A table with room for some items and some other fields.
    public LuaTable(LuaMeter meter, int items, int fields) {
        super(meter.newObject(items));
        this.meter = meter;
        this.array = LuaValues.nils(items);
        clearSlots(fields);
    }

    /// A copy whose fields can be changed.
    public LuaTable(LuaMeter meter, LuaTable original) {
        super(meter.newObject(original.array.length + original.keys.length));
        this.meter = meter;
        this.array = original.array.clone();
        this.keys = original.keys.clone();
        this.values = original.values.clone();
        this.links = original.links.clone();
        this.usedFrom = original.usedFrom;
        this.metatable = original.metatable;
    }

    /// Forbids changes by scripts. Reads then change nothing, so that threads may share the table.
    public LuaTable freeze() {
        isReadOnly = true;
        isOrderInDoubt = true;
        return this;
    }

    public boolean isReadOnly() {
        return isReadOnly;
    }

    public @Nullable LuaTable metatable() {
        return metatable;
    }

    public void metatable(@Nullable LuaTable table) {
        metatable = table;
    }

    /// Adds a function to a library.
    public void define(String name, LuaBuiltin.BuiltinBody body) {
        put(name, new LuaBuiltin(name, body));
    }

    /// The value of a key, or nil; without metamethods, like all methods here.
    public Object get(Object key) {
        int index = arrayIndex(key);
        if (index >= 0) {
            return array[index];
        }
        int slot = find(key);
        return slot == END ? NIL : values[slot];
    }

    public Object item(int index) {
        return index > 0 && index <= array.length ? array[index - 1] : get((double) index);
    }

    public void item(int index, Object value) {
        if (index > 0 && index <= array.length) {
            array[index - 1] = value;
        } else {
            put((double) index, value);
        }
    }

    /// Sets a key, which is neither nil nor NaN. A new key takes a slot even if its value is nil.
    public void put(Object key, Object value) {
        int index = arrayIndex(key);
        if (index >= 0) {
            array[index] = value;
            return;
        }
        int slot = find(key);
        if (slot == END) {
            slot = insert(key);
        } else if (values[slot] == NIL && key instanceof String && slot != home(key)) {
            isOrderInDoubt |= meter.allocatedBytes() > UNCOLLECTED_BYTES;
        }
        if (slot == END) {
            grow(key);
            put(key, value);
        } else {
            values[slot] = value;
        }
    }

    /// A border: an index with a value whose successor has none, or 0.
    public int length() {
        long present = 0;
        long absent = array.length;
        if (absent == 0 || array[array.length - 1] != NIL) {
            present = absent++;
            while (item((int) absent) != NIL) {
                present = absent;
                absent *= 2;
                if (absent > Integer.MAX_VALUE - 2) {
                    return firstBorder();
                }
            }
        }
        count((Long.SIZE - Long.numberOfLeadingZeros(absent - present)) / 3);
        while (absent - present > 1) {
            long middle = (present + absent) / 2;
            if (item((int) middle) == NIL) {
                absent = middle;
            } else {
                present = middle;
            }
        }
        return (int) present;
    }

    private int firstBorder() {
        int border = 0;
        while (item(border + 1) != NIL) {
            count(1);
            border++;
        }
        return border;
    }

    /// Like [#after], for a key; nil for the start.
    public int afterKey(Object key, LuaMachine machine) {
        int index = arrayIndex(key);
        if (index >= 0 || key == NIL) {
            return after(index, machine.meter());
        }
        int slot = find(key);
        if (slot == END) {
            throw machine.fault("invalid key to 'next'");
        }
        return after(array.length + slot, machine.meter());
    }

    /// The next position that has a value; -1 at the end.
    ///
    /// @param position -1 for the start
    /// @param reader the meter of the run, which a shared table does not have
    public int after(int position, LuaMeter reader) {
        if (isOrderInDoubt) {
            reader.doubt("the order of a table that follows from addresses or garbage collection");
        }
        int next = position + 1;
        int end = array.length + keys.length;
        while (next < end && valueAt(next) == NIL) {
            next++;
        }
        reader.step(1 + (next - position) / 4);
        return next < end ? next : END;
    }

    public Object keyAt(int position) {
        return position < array.length ? (Object) (position + 1.0) : keys[position - array.length];
    }

    public Object valueAt(int position) {
        return position < array.length ? array[position] : values[position - array.length];
    }

    /// Makes the array at least as long, for the items of a constructor.
    void reserveItems(int count) {
        if (count > array.length) {
            resize(count, keys.length);
        }
    }

    private void count(int steps) {
        if (!isReadOnly) {
            meter.step(steps);
        }
    }

    private int arrayIndex(Object key) {
        int index = positiveInteger(key);
        return index <= array.length ? index - 1 : END;
    }

    /// The key as an integer; 0 if it is none, or not positive.
    private static int positiveInteger(Object key) {
        return key instanceof Double number && number > 0 && number.intValue() == number
                ? number.intValue()
                : 0;
    }

    private int find(Object key) {
        if (keys.length == 0) {
            return END;
        }
        if (isReadOnly && key instanceof String text && text.length() > SHARED_NAME_MAX) {
            return END;
        }
        int cost = key instanceof String text ? 1 + text.length() / 64 : 1;
        for (int slot = home(key); slot != END; slot = links[slot]) {
            count(cost);
            Object other = keys[slot];
            if (key instanceof Double number
                    ? other instanceof Double second && number.doubleValue() == second.doubleValue()
                    : key.equals(other)) {
                return slot;
            }
        }
        return END;
    }

    /// The slot at which the chain of a key begins.
    private int home(Object key) {
        int mask = keys.length - 1;
        return switch (key) {
            case String text -> {
                count(text.length() / 32);
                int hash = text.length();
                for (int i = text.length() - 1; i >= 0; i--) {
                    hash ^= (hash << 5) + (hash >>> 2) + text.charAt(i);
                }
                yield hash & mask;
            }
            case Double number -> {
                long bits = Double.doubleToLongBits(number + 0.0);
                yield Integer.remainderUnsigned((int) bits + (int) (bits >>> 32), mask | 1);
            }
            case Boolean truth -> truth ? 1 & mask : 0;
            case LuaObject object -> Integer.remainderUnsigned(object.serial(), mask | 1);
            default -> 0;
        };
    }

    /// Gives a new key a slot, unless none is free. A key of another chain makes way for it.
    private int insert(Object key) {
        if (keys.length == 0) {
            return END;
        }
        count(2);
        isOrderInDoubt |= key instanceof LuaObject object && object.serial() != 0;
        int slot = home(key);
        if (values[slot] != NIL) {
            int free = freeSlot();
            if (free == END) {
                return END;
            }
            int previous = home(keys[slot]);
            links[free] = links[slot];
            if (previous == slot) {
                links[slot] = free;
                slot = free;
            } else {
                while (links[previous] != slot) {
                    count(1);
                    previous = links[previous];
                }
                links[previous] = free;
                keys[free] = keys[slot];
                values[free] = values[slot];
                links[slot] = END;
            }
        }
        keys[slot] = key;
        return slot;
    }

    private int freeSlot() {
        while (usedFrom > 0) {
            if (keys[--usedFrom] == NIL) {
                return usedFrom;
            }
        }
        return END;
    }

    /// Resizes both parts. The array gets the largest power of two of which over half is used.
    private void grow(Object newKey) {
        count(8 + array.length / 2 + keys.length);
        int[] byBits = new int[Integer.SIZE + 1];
        int total = 1;
        byBits[bitsOf(positiveInteger(newKey))]++;
        for (int position = 0; position < array.length + keys.length; position++) {
            if (valueAt(position) != NIL) {
                total++;
                byBits[
                        bitsOf(
                                position < array.length
                                        ? position + 1
                                        : positiveInteger(keyAt(position)))]++;
            }
        }
        int size = 0;
        int inArray = 0;
        int upToHere = 0;
        for (int bits = 0; bits <= ARRAY_BITS_MAX && (1 << bits) / 2 < total; bits++) {
            upToHere += byBits[bits];
            if (upToHere > (1 << bits) / 2) {
                size = 1 << bits;
                inArray = upToHere;
            }
        }
        resize(size, total - inArray);
    }

    /// The exponent of the smallest power of two that is not less than the number; 32 for 0.
    private static int bitsOf(int number) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(number - 1);
    }

    private void resize(int items, int fields) {
        Object[] oldArray = array;
        Object[] oldKeys = keys;
        Object[] oldValues = values;
        meter.newSlots(Math.max(0, items - oldArray.length));
        clearSlots(fields);
        if (items != oldArray.length) {
            array = LuaValues.nils(items);
            System.arraycopy(oldArray, 0, array, 0, Math.min(items, oldArray.length));
        }
        for (int i = items; i < oldArray.length; i++) {
            if (oldArray[i] != NIL) {
                put(i + 1.0, oldArray[i]);
            }
        }
        for (int slot = oldKeys.length - 1; slot >= 0; slot--) {
            if (oldValues[slot] != NIL) {
                put(oldKeys[slot], oldValues[slot]);
            }
        }
    }

    private void clearSlots(int fields) {
        int size = fields == 0 ? 0 : 1 << bitsOf(fields);
        meter.newSlots(2L * size);
        keys = LuaValues.nils(size);
        values = LuaValues.nils(size);
        links = size == 0 ? NO_LINKS : new int[size];
        Arrays.fill(links, END);
        usedFrom = size;
    }
}
