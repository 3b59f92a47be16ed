package dev.quorate.coordination;

import dev.quorate.metadata.ClaimSession;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import java.time.Duration;

/// What a client asks of a [ClaimServer]: one command of `docs/reference/client-commands.md`. The
/// constructors throw an [IllegalArgumentException] for what must not be proposed.
public sealed interface ClaimRequest {
    /// Replies with the session and its remaining milliseconds.
    record Open(Duration lifetime) implements ClaimRequest {
        public Open {
            ClaimSession.requireLifetime(Coordinator.nanos(lifetime) / 1_000);
        }
    }

    /// Replies with the session and its remaining milliseconds.
    record Renew(long session, boolean isUrgent) implements ClaimRequest {}

    /// Ends a session, if it exists.
    record Close(long session) implements ClaimRequest {}

    /// Replies with the token, and 1 if the claim is first.
    record Claim(long session, long number, String kind, String name, Bytes value, Duration limit)
            implements ClaimRequest {
        public Claim {
            ClientChange.requireNumber(number);
            ClientChange.requireText("a name", name);
            RegistryValue.requireSize(value);
        }
    }

    /// Replies like [Claim].
    record Await(long session, long number, Duration limit) implements ClaimRequest {
        public Await {
            ClientChange.requireNumber(number);
        }
    }

    /// Removes a claim.
    record Release(long session, long number) implements ClaimRequest {
        public Release {
            ClientChange.requireNumber(number);
        }
    }

    /// Replies with a [ClaimReply.Queue].
    record Members(String kind, String name, long knownVersion, Duration limit)
            implements ClaimRequest {
        public Members {
            ClientChange.requireText("a name", name);
        }
    }

    /// Replies with the token of a timed lock; 0 if this holder does not have it.
    ///
    /// @param number as in [ClientChange.Hold]
    record Hold(String name, String holder, long number, Duration time) implements ClaimRequest {
        public Hold {
            var _ = new ClientChange.Hold("", name, holder, number, micros(time), 0);
        }

        /// The entry for this request.
        ///
        /// @param user empty for a node
        public ClientChange.Hold entry(String user, long nowMicros) {
            return new ClientChange.Hold(user, name, holder, number, micros(time), nowMicros);
        }

        private static long micros(Duration time) {
            return time.isNegative() ? -1 : Coordinator.nanos(time) / 1_000;
        }
    }
}
