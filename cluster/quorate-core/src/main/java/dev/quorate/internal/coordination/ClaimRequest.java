package dev.quorate.internal.coordination;

import dev.quorate.internal.metadata.ClaimSession;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.function.Predicate;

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

    /// Like a [Claim] of a lock that does not wait, but is not queued if another holder has it.
    record Try(long session, long number, String name) implements ClaimRequest {
        public Try {
            ClientChange.requireNumber(number);
            ClientChange.requireText("a name", name);
        }
    }

    /// Replies with [ClaimReply.Settings], once they differ from a version or the limit has passed.
    ///
    /// @param isWanted selects the names
    /// @param knownVersion 0 for none
    record ReadSettings(Predicate<String> isWanted, long knownVersion, Duration limit)
            implements ClaimRequest {}

    /// Changes a setting if it still has a version. Replies with 1 if this request or an earlier
    /// copy has made its present value, and otherwise with 0.
    ///
    /// @param writer identifies the copies of the request
    record PutSetting(String name, String value, long version, Bytes writer)
            implements ClaimRequest {
        public PutSetting {
            ServedSettings.requireApplicationName(name);
            var _ = new MetadataEntry.SetClusterSetting(name, value);
        }
    }

    /// Replies with one [ClaimReply.Setting], whose value is empty if there is none.
    record GetSetting(String name) implements ClaimRequest {
        public GetSetting {
            ServedSettings.requireApplicationName(name);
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
    /// @param expiryMicros log time after which a node does not propose it any more
    record Hold(String name, String holder, long number, Duration time, long expiryMicros)
            implements ClaimRequest {
        public Hold {
            var _ = new ClientChange.Hold("", name, holder, number, micros(time), 0);
        }

        /// A request without an expiry.
        public Hold(String name, String holder, long number, Duration time) {
            this(name, holder, number, time, Long.MAX_VALUE);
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
