package dev.quorate.internal.lua.vm;

/// Builds a string, and counts its memory before it grows.
public final class LuaBuffer {
    private final LuaMeter meter;
    private final StringBuilder text = new StringBuilder();

    public LuaBuffer(LuaMeter meter) {
        this.meter = meter;
    }

    /// Appends the lowest byte of a number.
    public LuaBuffer add(int code) {
        meter.allocate(1);
        text.append((char) (code & 0xff));
        return this;
    }

    public LuaBuffer add(String part) {
        meter.allocate(part.length());
        meter.step(1);
        text.append(part);
        return this;
    }

    /// Appends the lowest bytes of a number, the highest first.
    public LuaBuffer addBigEndian(long bits, int bytes) {
        for (int i = bytes - 1; i >= 0; i--) {
            add((int) (bits >>> (Byte.SIZE * i)));
        }
        return this;
    }

    public int length() {
        return text.length();
    }

    public String finish() {
        meter.newString(0);
        meter.scan(text.length());
        return text.toString();
    }
}
