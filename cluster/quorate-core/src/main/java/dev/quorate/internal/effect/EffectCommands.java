package dev.quorate.internal.effect;

import dev.quorate.types.Bytes;

/// The part of an effect's log format that the core needs (`docs/formats/requests.md`). The state
/// machine defines the rest.
public final class EffectCommands {
    /// The first byte of a marker, an effect, or a part of an effect.
    public static final byte PREFIX = 0x11;

    /// The second byte of an effect. Its revision follows.
    public static final byte EFFECT = 1;

    /// The second byte of a part of a large effect.
    public static final byte PART = 2;

    /// The second byte of an effect that names several slots (rule G2). Its revision follows.
    public static final byte EFFECT_OF_SLOTS = 3;

    /// After this command a group applies effects, and runs no handler at apply (rule E1).
    public static final Bytes MARKER = Bytes.wrap(new byte[] {PREFIX, 0});

    /// The result of an effect that was computed from other rows than the present ones, and of a
    /// message after the marker. It is never kept as the result of a session write (rule E5).
    public static final Bytes STALE = Bytes.wrap(new byte[] {PREFIX});

    private EffectCommands() {}

    /// Whether a machine has returned [#STALE].
    @SuppressWarnings("ReferenceEquality") // another machine's result may have the same bytes
    public static boolean isStale(Bytes result) {
        return result == STALE;
    }

    /// Whether a command is an effect that names several slots.
    public static boolean hasSeveralSlots(Bytes command) {
        return command.length() > 1 && command.at(0) == PREFIX && command.at(1) == EFFECT_OF_SLOTS;
    }

    /// The revision of the effect that begins at an offset; 0 if there is none.
    public static long revisionAt(Bytes payload, int offset) {
        return payload.length() >= offset + 2 + Long.BYTES
                        && payload.at(offset) == PREFIX
                        && (payload.at(offset + 1) == EFFECT
                                || payload.at(offset + 1) == EFFECT_OF_SLOTS)
                ? payload.longAt(offset + 2)
                : 0;
    }
}
