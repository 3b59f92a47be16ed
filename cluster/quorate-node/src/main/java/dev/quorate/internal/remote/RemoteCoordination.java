package dev.quorate.internal.remote;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// The sessions, claims, timed locks and sequences of clients; see [RemoteCalls]. Each method is
/// one command of `docs/reference/client-commands.md`. Thread-safe.
public interface RemoteCoordination {
    /// What a claim is for.
    enum ClaimKind {
        LOCK,
        ELECTION,
        SERVICE
    }

    /// A new session.
    ///
    /// @param remainingMillis it lasts at least this long from the arrival of the request (rule C3)
    record OpenedSession(long session, long remainingMillis) {}

    /// A claim that exists.
    ///
    /// @param isFirst whether no older claim has its kind and name
    record ClaimState(long token, boolean isFirst) {}

    /// One claim on a name.
    ///
    /// @param owner a node such as `n2`, or a session such as `shop#17`
    record Claimant(long token, String owner, String value) {}

    /// The claims on a name, the oldest first.
    ///
    /// @param version differs for different claims; at least 1
    record Claimants(long version, List<Claimant> claims) {}

    /// One setting or several, and their version.
    record Versioned<T>(long version, T value) {}

    /// `Q.SESSION OPEN`.
    CompletableFuture<OpenedSession> open(RemoteCaller caller, Duration lifetime);

    /// `Q.SESSION RENEW`; the result is as [OpenedSession#remainingMillis].
    ///
    /// @param isUrgent whether it must not wait for the node's next batch
    CompletableFuture<Long> renew(RemoteCaller caller, long session, boolean isUrgent);

    /// `Q.SESSION CLOSE`.
    CompletableFuture<Void> close(RemoteCaller caller, long session);

    /// `Q.CLAIM`.
    ///
    /// @param wait how long to wait until the claim is first; may be zero
    CompletableFuture<ClaimState> claim(
            RemoteCaller caller,
            long session,
            long number,
            ClaimKind kind,
            String name,
            String value,
            Duration wait);

    /// `Q.AWAIT`.
    CompletableFuture<ClaimState> await(
            RemoteCaller caller, long session, long number, Duration wait);

    /// `Q.RELEASE`.
    CompletableFuture<Void> release(RemoteCaller caller, long session, long number);

    /// `Q.MEMBERS`.
    ///
    /// @param knownVersion the reply waits while this is the version; 0 for none
    CompletableFuture<Claimants> members(
            ClaimKind kind, String name, long knownVersion, Duration wait);

    /// `Q.HOLD`; the result is the token, or empty if another holder has the lock.
    default CompletableFuture<OptionalLong> hold(
            RemoteCaller caller, String name, String holder, Duration time) {
        return hold(caller, name, holder, time, Long.MAX_VALUE);
    }

    /// `Q.HOLD` with `EXPIRY`.
    ///
    /// @param expiryMicros log time after which the request is refused
    CompletableFuture<OptionalLong> hold(
            RemoteCaller caller, String name, String holder, Duration time, long expiryMicros);

    /// `Q.KEEP`; the result is false if this holder's lock has ended.
    CompletableFuture<Boolean> keep(
            RemoteCaller caller, String name, String holder, long number, Duration time);

    /// `Q.NEXT`; the result is the first of the numbers.
    CompletableFuture<Long> next(RemoteCaller caller, String sequence, long count);

    /// `Q.DROP`.
    CompletableFuture<Void> drop(RemoteCaller caller, String sequence);

    /// `Q.TRY`; the result is empty if another holder has the lock.
    CompletableFuture<Optional<ClaimState>> tryLock(
            RemoteCaller caller, long session, long number, String name);

    /// `Q.GETSETTING`.
    CompletableFuture<Versioned<String>> setting(RemoteCaller caller, String name);

    /// `Q.PUTSETTING`; the result is false if the setting has another version.
    CompletableFuture<Boolean> putSetting(
            RemoteCaller caller, String name, String value, long version, String writer);

    /// `Q.SETTINGS`.
    ///
    /// @param knownVersion the reply waits while this is the version; 0 for none
    CompletableFuture<Versioned<SortedMap<String, String>>> settings(
            RemoteCaller caller, Predicate<String> isWanted, long knownVersion, Duration wait);
}
