package dev.quorate.internal.session;

import dev.quorate.api.Outcome;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;

/// The result of applying a client's entry.
public sealed interface EntryResult {
    /// The entry was applied.
    record Value(Bytes result) implements EntryResult {}

    /// The entry repeats a write that was applied before; carries the first result.
    record Repeated(Bytes result) implements EntryResult {}

    /// The entry was not applied, because another group owns the vShard or soon will: send it
    /// again, to the group that the cluster's view names then.
    record Moved(String sentence) implements EntryResult {
        static final Moved PAUSED =
                new Moved("the group refuses writes for a moment, for a backup; try again");

        static Moved ofCommand(VShardId vshard) {
            return new Moved(
                    vshard
                            + " is in another group, or is moving: a command runs only while one"
                            + " group has all its vShards");
        }

        static Moved of(VShardId vshard) {
            return new Moved(vshard + " is moving to another group, or has moved; try again");
        }
    }

    /// The entry was not applied, because transactions use some of these slots, which it needs. The
    /// leader appends it again when they are free.
    record Locked(SlotSet slots) implements EntryResult {}

    /// The entry was not applied, because it is an effect that rests on other rows than the present
    /// ones, or a message whose effect is needed. The leader runs the message again.
    record Stale() implements EntryResult {}

    /// The entry was not applied and never will be.
    record Refused(Outcome.Code code, String sentence, Outcome.Cause cause)
            implements EntryResult {}
}
