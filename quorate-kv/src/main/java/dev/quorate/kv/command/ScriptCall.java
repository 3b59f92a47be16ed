package dev.quorate.kv.command;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;

/// A script to be run by a group.
///
/// @param slot the only slot whose keys the script may use in a log entry
/// @param valueBytesMax longest value that it may write, in bytes
/// @param permissions rules of the user, as in `ACL LIST`; empty if the user may do everything
public record ScriptCall(
        int slot,
        Bytes script,
        List<Bytes> keys,
        List<Bytes> arguments,
        int valueBytesMax,
        Bytes permissions) {
    /// Largest answer, in bytes. Memory is reserved for it before the script runs.
    public static final long ANSWER_BYTES_MAX = 1L << 20;

    public ScriptCall {
        keys = List.copyOf(keys);
        arguments = List.copyOf(arguments);
    }

    /// The same call with another slot and other permissions.
    public ScriptCall with(int otherSlot, Bytes otherPermissions) {
        return new ScriptCall(otherSlot, script, keys, arguments, valueBytesMax, otherPermissions);
    }

    /// Whether the permissions have selectors, which older builds do not support.
    boolean hasSelectors() {
        return permissions.toUtf8().contains(" (");
    }

    void write(BytesWriter out) {
        out.i32(slot).bytes(script).list(keys).list(arguments).i32(valueBytesMax);
        out.bytes(permissions);
    }

    static ScriptCall read(BytesReader in) {
        return new ScriptCall(in.i32(), in.bytes(), in.list(), in.list(), in.i32(), in.bytes());
    }
}
