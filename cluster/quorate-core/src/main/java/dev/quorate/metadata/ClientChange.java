package dev.quorate.metadata;

import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.types.Unicode;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.List;

/// A change of the sessions, claims and timed locks of clients (docs/adr/0020). Late and repeated
/// copies are harmless. A rejection has the form of a [dev.quorate.internal.metadata.ClaimRefusal].
public sealed interface ClientChange extends RegistryChange {
    /// Opens a session, unless one with this nonce exists.
    ///
    /// @param nonce a random number by which the proposer finds the session
    record Open(String user, long nonce, long lifetimeMicros, UnknownFields unknown)
            implements ClientChange {
        public Open {
            requireText("a user's name", user);
            ClaimSession.requireLifetime(lifetimeMicros);
        }

        /// Creates an entry without unknown fields.
        public Open(String user, long nonce, long lifetimeMicros) {
            this(user, nonce, lifetimeMicros, UnknownFields.NONE);
        }
    }

    /// A session, and the user who asks for its renewal.
    record Renewal(String user, long session) {}

    /// Renews each session that has not expired and belongs to the user. It is never rejected: the
    /// result for each session is its state afterwards.
    record Renew(List<Renewal> renewals, UnknownFields unknown) implements ClientChange {
        public Renew {
            renewals = List.copyOf(renewals);
        }

        /// Creates an entry without unknown fields.
        public Renew(List<Renewal> renewals) {
            this(renewals, UnknownFields.NONE);
        }
    }

    /// Ends a session with its claims, if it exists.
    record Close(String user, long session, UnknownFields unknown) implements ClientChange {
        /// Creates an entry without unknown fields.
        public Close(String user, long session) {
            this(user, session, UnknownFields.NONE);
        }
    }

    /// Queues a claim, unless it exists.
    ///
    /// @param number must exceed all earlier numbers of the session
    /// @param via the node that proposes it
    record Claim(
            String user,
            long session,
            long number,
            String kind,
            String name,
            Bytes value,
            NodeId via,
            UnknownFields unknown)
            implements ClientChange {
        public Claim {
            requireNumber(number);
            requireText("a kind", kind);
            requireText("a name", name);
            RegistryValue.requireSize(value);
        }
    }

    /// Rejects its batch if the lock has a holder other than this claim (rule C8).
    ///
    /// @param session with `number`, the claim of a client that follows in the batch; 0 for a node
    record RequireFree(String name, long session, long number, UnknownFields unknown)
            implements ClientChange {
        public RequireFree {
            requireText("a name", name);
        }

        /// The batch that queues a claim only if it is first at once.
        public static MetadataEntry before(
                MetadataEntry claim, String name, long session, long number) {
            return new MetadataEntry.Batch(
                    List.of(new RequireFree(name, session, number, UnknownFields.NONE), claim));
        }
    }

    /// Removes a claim, and refuses its number from now on.
    record Release(String user, long session, long number, UnknownFields unknown)
            implements ClientChange {
        public Release {
            requireNumber(number);
        }

        /// Creates an entry without unknown fields.
        public Release(String user, long session, long number) {
            this(user, session, number, UnknownFields.NONE);
        }
    }

    /// Takes a timed lock, or sets its end.
    ///
    /// @param user empty for a node
    /// @param number 0 to take the lock; otherwise it must exceed the holder's earlier numbers
    /// @param sentMicros the proposer's estimate of log time. The lock's time counts from here if
    ///   the entry's timestamp is earlier, as it is after a leader's restart.
    record Hold(
            String user,
            String name,
            String holder,
            long number,
            long micros,
            long sentMicros,
            UnknownFields unknown)
            implements ClientChange {
        /// The number with which a holder gives up a request whose reply it has not got. From
        /// cluster version 6 on, it also refuses that request if it comes later.
        public static final long ABANDON = Long.MAX_VALUE;

        public Hold {
            requireText("a name", name);
            requireText("a holder", holder);
            GroupInfo.requireNotNegative("number", number);
            if (micros < (number == 0 ? 1 : 0) || micros > TimedHold.MICROS_MAX) {
                throw new IllegalArgumentException(
                        "a timed lock lasts between a millisecond and 366 days");
            }
            if (sentMicros < 0 || sentMicros > Long.MAX_VALUE / 2) {
                throw new IllegalArgumentException("not a log time: " + sentMicros);
            }
        }

        /// Creates an entry without unknown fields.
        public Hold(
                String user,
                String name,
                String holder,
                long number,
                long micros,
                long sentMicros) {
            this(user, name, holder, number, micros, sentMicros, UnknownFields.NONE);
        }
    }

    /// Takes over timed locks from a standby's source, each in place of this cluster's own on its
    /// name (rule S12). Needs cluster version 8.
    record Adopt(List<TimedHold> holds, UnknownFields unknown) implements ClientChange {
        public Adopt {
            holds = List.copyOf(holds);
        }
    }

    /// Removes a limited number of the sessions and timed locks whose time has passed.
    record Expire(UnknownFields unknown) implements ClientChange {}

    /// Ends all sessions, because a recovery may have lost some of their claims.
    record EndAll(UnknownFields unknown) implements ClientChange {}

    /// Checks the number of a claim or of a change of a timed lock.
    static void requireNumber(long number) {
        if (number < 1) {
            throw new IllegalArgumentException("numbers begin at 1, not at " + number);
        }
    }

    /// Checks a text that becomes part of a key.
    static void requireText(String what, String text) {
        if (text.isEmpty() || text.length() > RegistryKey.TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "%s has 1 to %d characters, not %d"
                            .formatted(what, RegistryKey.TEXT_LENGTH_MAX, text.length()));
        }
        Unicode.require(text, what);
    }
}
