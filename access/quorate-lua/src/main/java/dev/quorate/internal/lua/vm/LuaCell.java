package dev.quorate.internal.lua.vm;

/// The place of a variable that several functions share.
final class LuaCell {
    Object value;

    LuaCell(Object value) {
        this.value = value;
    }
}
