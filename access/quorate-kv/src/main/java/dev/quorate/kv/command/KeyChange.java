package dev.quorate.kv.command;

import dev.quorate.internal.rows.keyspace.ChangeContent;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.MalformedBytes;

/// A change of a key.
///
/// @param value the new value; empty if there is none
/// @param index the entry that made it, in the log of the group that owned the key at that time
/// @param stampMicros its log time
public record KeyChange(Bytes key, Kind kind, Bytes value, long index, long stampMicros) {

    /// The content of a [Change] that removes a key.
    public static final Bytes REMOVED = ChangeContent.REMOVED;

    /// The content of a [Change] that sets a key to a value that is not reported.
    public static final Bytes SET_LARGE = ChangeContent.SET_LARGE;

    /// What has happened.
    public enum Kind {
        /// The key was deleted, or has expired.
        REMOVED,
        /// The key has a new value or expiry.
        SET,
        /// The key has a new value that is not reported: read it. It is too large or no string, or
        /// the entry has set many others.
        SET_LARGE
    }

    /// The content of a [Change] that sets a key.
    public static Bytes set(Bytes value) {
        return ChangeContent.set(value);
    }

    /// Decodes a change.
    ///
    /// @throws MalformedBytes if this version does not know its kind
    public static KeyChange of(Change change) {
        BytesReader in = new BytesReader(change.content());
        int code = in.u8();
        Kind kind =
                switch (code) {
                    case 1 -> Kind.REMOVED;
                    case 2 -> Kind.SET_LARGE;
                    case ChangeContent.SET -> Kind.SET;
                    default -> throw new MalformedBytes("a change of kind " + code);
                };
        Bytes value = kind == Kind.SET ? in.bytes() : Bytes.EMPTY;
        return new KeyChange(change.key(), kind, value, change.index(), change.stampMicros());
    }
}
