package dev.quorate.internal.lua.vm;

/// The width of C's `long` and `size_t`, which Lua 5.1 shows in formats and conversions.
public enum LuaDialect {
    /// 32 bits, as in the WebAssembly engine of cluster versions up to 3.
    NARROW,
    /// 64 bits, as in Redis on x86-64.
    WIDE;

    public int longBytes() {
        return this == NARROW ? Integer.BYTES : Long.BYTES;
    }

    /// Converts to a signed integer; the smallest one if the number does not fit.
    public long signed(double number) {
        if (this == NARROW) {
            return Math.abs(number) < 0x1p31 ? (long) number : Integer.MIN_VALUE;
        }
        return Math.abs(number) < 0x1p63 ? (long) number : Long.MIN_VALUE;
    }

    /// Converts to the bits of an unsigned integer.
    public long unsigned(double number) {
        if (this == NARROW) {
            return number >= 0 && number < 0x1p32 ? (long) number : 0;
        }
        return number >= 0x1p63 ? signed(number - 0x1p63) ^ Long.MIN_VALUE : signed(number);
    }

    /// The number that the bits of an unsigned integer mean.
    public double fromUnsigned(long bits) {
        if (this == NARROW) {
            return (double) (bits & 0xffff_ffffL);
        }
        return bits >= 0 ? (double) bits : (double) ((bits >>> 1) | (bits & 1)) * 2;
    }
}
