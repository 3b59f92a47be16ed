import org.jspecify.annotations.NullMarked;

/// A deterministic interpreter of Lua 5.1. It has no API.
@NullMarked
module dev.quorate.lua {
    requires static transitive org.jspecify;

    exports dev.quorate.internal.lua.library to
            dev.quorate.kv;
    exports dev.quorate.internal.lua.syntax to
            dev.quorate.kv;
    exports dev.quorate.internal.lua.vm to
            dev.quorate.kv;
}
