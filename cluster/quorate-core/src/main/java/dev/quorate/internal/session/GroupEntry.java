package dev.quorate.internal.session;

import dev.quorate.internal.check.CheckEntry;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.types.Prefixes.OfEntry;
import dev.quorate.types.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The content of a session entry in a group's log: a request that may be sent and applied
/// repeatedly. The core decodes it once when it arrives, and the lane once when it applies it.
public sealed interface GroupEntry {
    /// A client's write that takes effect once (rule R20).
    ///
    /// @param payload the encoded [SessionCommand]
    record SessionWrite(SessionKey key, Bytes payload) implements GroupEntry {
        /// A copy of the command. It is not kept, or each waiting write would take twice its size.
        public Bytes command() {
            return SessionCommand.commandOf(payload);
        }

        /// Null unless a leader has marked the write as checked (rule H1).
        public @Nullable FirstShare share() {
            return SessionCommand.shareOf(payload);
        }

        /// See [SessionCommand#catalogIndex].
        public long catalogIndex() {
            return SessionCommand.catalogIndexOf(payload);
        }
    }

    /// A step of a vShard's move, or of a restore.
    record Move(ShardChange change) implements GroupEntry {}

    /// A step of a transaction.
    record Transaction(TransactionEntry step) implements GroupEntry {}

    /// A client frees the results of its writes.
    record Acknowledge(Acknowledgement results) implements GroupEntry {}

    /// A position at which replicas are compared or repaired.
    record Check(CheckEntry mark) implements GroupEntry {}

    /// A payload that this build cannot read.
    ///
    /// @param isInternal whether it has the prefix of one of Quorate's own entries. A newer build
    ///   may have written it, so a replica must stop there.
    record Malformed(String cause, boolean isInternal) implements GroupEntry {}

    /// Decodes the payload of any session entry.
    static GroupEntry decode(Bytes payload) {
        OfEntry prefix = prefixOf(payload);
        try {
            return switch (prefix) {
                case SESSION_WRITE, CHECKED_WRITE, CATALOG_WRITE ->
                        new SessionWrite(SessionCommand.keyOf(payload), payload);
                case MOVE -> new Move(ShardChange.decode(payload));
                case TRANSACTION -> new Transaction(TransactionEntry.decode(payload));
                case CHECK -> new Check(CheckEntry.decode(payload));
                case ACKNOWLEDGEMENT -> new Acknowledge(Acknowledgement.decode(payload));
            };
        } catch (IllegalArgumentException malformed) {
            return new Malformed(
                    String.valueOf(malformed.getMessage()), prefix != OfEntry.SESSION_WRITE);
        }
    }

    /// Decodes a log entry; null if it is no session entry.
    static @Nullable GroupEntry in(Entry entry) {
        return entry.kind() == Entry.Kind.SESSION_COMMAND ? decode(entry.payload()) : null;
    }

    /// The mark in a log entry; null for any other entry, which is not decoded.
    static @Nullable CheckEntry checkIn(Entry entry) {
        return prefixOf(entry.payload()) == OfEntry.CHECK
                        && in(entry) instanceof Check(CheckEntry mark)
                ? mark
                : null;
    }

    /// The index of group 0 that a log entry requires (rule H3); 0 for none. It is not decoded.
    static long catalogIndexIn(Entry entry) {
        return entry.kind() == Entry.Kind.SESSION_COMMAND
                ? SessionCommand.catalogIndexOf(entry.payload())
                : 0;
    }

    /// The log time after which this entry must lie (rules R19 and R33); 0 for any.
    default long afterMicros() {
        return switch (this) {
            case Move(ShardChange change) ->
                    change.step() instanceof ShardChange.Activate activate
                            ? activate.afterMicros()
                            : 0;
            case Transaction(TransactionEntry step) -> step.timeMicros();
            case SessionWrite _, Acknowledge _, Check _, Malformed _ -> 0;
        };
    }

    private static OfEntry prefixOf(Bytes payload) {
        return Objects.requireNonNullElse(OfEntry.find(payload), OfEntry.SESSION_WRITE);
    }
}
