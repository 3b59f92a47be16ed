package dev.quorate.kv.command;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import java.util.List;

/// A script to be run by a group, or a request to the cluster's list of scripts.
///
/// @param slot the only slot whose keys the script may use in a log entry
/// @param script its text; empty if the mode is `NAMED`
/// @param valueBytesMax longest value that it may write, in bytes
/// @param permissions rules of the user, as in `ACL LIST`; empty if the user may do everything
/// @param database of the connection; 0 before cluster version 4
/// @param digest SHA-256 of the text; empty before cluster version 4
public record ScriptCall(
        int slot,
        Bytes script,
        List<Bytes> keys,
        List<Bytes> arguments,
        int valueBytesMax,
        Bytes permissions,
        int database,
        ScriptMode mode,
        Bytes digest) {
    /// Longest text that a vShard keeps, and most bytes of all its texts.
    public static final int KEPT_BYTES_MAX = 2 << 20;

    /// The slot whose vShard has the cluster's list of scripts.
    public static final int LIST_SLOT = 0;

    /// Written in place of the slot before the fields of cluster version 4. No slot is negative.
    private static final int EXTENDED = Integer.MIN_VALUE;

    private static final List<ScriptMode> MODES = List.of(ScriptMode.values());

    /// What the group does with the call, in the order of the encoded numbers: append only.
    public enum ScriptMode {
        /// Runs the text.
        TEXT,
        /// Runs the text, and keeps it in the slot's vShard for later calls.
        KEEP,
        /// Runs the script that the vShard keeps under the digest.
        NAMED,
        /// Adds the text to the list, and replies with the log time of the last `FLUSH`.
        LOAD,
        /// Empties the list, and replies with the log time.
        FLUSH,
        /// Replies with the log time of the last `FLUSH` and, for the SHA-1 in the argument, the
        /// listed text or nil.
        FIND;

        public boolean runs() {
            return this == TEXT || this == KEEP || this == NAMED;
        }
    }

    public ScriptCall {
        keys = List.copyOf(keys);
        arguments = List.copyOf(arguments);
    }

    /// A call that all cluster versions have.
    public ScriptCall(
            int slot,
            Bytes script,
            List<Bytes> keys,
            List<Bytes> arguments,
            int valueBytesMax,
            Bytes permissions) {
        this(
                slot,
                script,
                keys,
                arguments,
                valueBytesMax,
                permissions,
                0,
                ScriptMode.TEXT,
                Bytes.EMPTY);
    }

    /// A request to the cluster's list of scripts.
    public static ScriptCall ofList(ScriptMode mode, Bytes script, List<Bytes> names) {
        return new ScriptCall(
                LIST_SLOT, script, List.of(), names, 0, Bytes.EMPTY, 0, mode, Bytes.EMPTY);
    }

    /// The same call with another slot and other permissions.
    public ScriptCall with(int otherSlot, Bytes otherPermissions) {
        return new ScriptCall(
                otherSlot,
                script,
                keys,
                arguments,
                valueBytesMax,
                otherPermissions,
                database,
                mode,
                digest);
    }

    /// The same call without the text.
    public ScriptCall named() {
        return new ScriptCall(
                slot,
                Bytes.EMPTY,
                keys,
                arguments,
                valueBytesMax,
                permissions,
                database,
                ScriptMode.NAMED,
                digest);
    }

    /// Whether it needs cluster version 4.
    public boolean isExtended() {
        return database != 0 || mode != ScriptMode.TEXT || !digest.isEmpty();
    }

    /// Whether the permissions have selectors, which have their own opcode.
    public boolean hasSelectors() {
        return permissions.toUtf8().contains(" (");
    }

    public void write(BytesWriter out) {
        if (isExtended()) {
            out.i32(EXTENDED).u8(database).u8(MODES.indexOf(mode)).bytes(digest);
        }
        out.i32(slot).bytes(script).list(keys).list(arguments).i32(valueBytesMax);
        out.bytes(permissions);
    }

    public static ScriptCall read(BytesReader in) {
        int first = in.i32();
        if (first != EXTENDED) {
            return new ScriptCall(first, in.bytes(), in.list(), in.list(), in.i32(), in.bytes());
        }
        int database = in.below(Database.COUNT);
        ScriptMode mode = in.choice(MODES);
        Bytes digest = in.bytes();
        ScriptCall call =
                new ScriptCall(
                        in.i32(),
                        in.bytes(),
                        in.list(),
                        in.list(),
                        in.i32(),
                        in.bytes(),
                        database,
                        mode,
                        digest);
        if (!call.isExtended() || call.slot < 0 || call.slot >= KeySlot.COUNT) {
            throw new MalformedBytes("a script call of slot " + call.slot + " in mode " + mode);
        }
        return call;
    }
}
