package dev.quorate.internal.shard;

import dev.quorate.api.UnknownCommand;
import dev.quorate.types.Bytes;

/// What a tick entry does, as its payload states it.
public enum Tick {
    /// Before cluster version 4: cleans up, unless the state machine asks for a tick itself.
    /// Replicas agree only if their machines ask at the same entries.
    UNSPECIFIED(Bytes.EMPTY),

    /// Advances the log time of the state machine.
    TIME(Bytes.wrap(new byte[] {1})),

    /// Removes data of a vShard that was given away; like [#TIME] if there is none.
    CLEAN_UP(Bytes.wrap(new byte[] {2}));

    @SuppressWarnings("ImmutableEnumChecker") // the array is never changed
    private final Bytes payload;

    Tick(Bytes payload) {
        this.payload = payload;
    }

    /// The payload of the entry.
    public Bytes payload() {
        return payload;
    }

    /// The tick that a leader proposes after this one. The kinds alternate, so that neither
    /// starves.
    public Tick next() {
        return this == CLEAN_UP ? TIME : CLEAN_UP;
    }

    /// Decodes a payload.
    ///
    /// @throws UnknownCommand if it is from a newer build
    public static Tick of(Bytes payload) {
        for (Tick tick : values()) {
            if (tick.payload.equals(payload)) {
                return tick;
            }
        }
        throw new UnknownCommand("a tick of kind " + payload.at(0));
    }
}
