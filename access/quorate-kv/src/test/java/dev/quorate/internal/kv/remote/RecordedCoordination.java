package dev.quorate.internal.kv.remote;

import dev.quorate.internal.remote.RemoteCaller;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.internal.remote.RemoteError;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Records the calls of a listener. A call with a wait never ends; each claim is on `lock:report`.
final class RecordedCoordination implements RemoteCoordination {
    final List<String> calls = new CopyOnWriteArrayList<>();
    final List<CompletableFuture<ClaimState>> waits = new CopyOnWriteArrayList<>();

    private <T> CompletableFuture<T> record(T result, Object... words) {
        calls.add(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ")));
        return CompletableFuture.completedFuture(result);
    }

    private CompletableFuture<ClaimState> state(Duration wait, Object... words) {
        CompletableFuture<ClaimState> state = record(new ClaimState(9, false), words);
        if (wait.isPositive()) {
            state = new CompletableFuture<>();
            waits.add(state);
        }
        return state;
    }

    @Override
    public CompletableFuture<OpenedSession> open(RemoteCaller caller, Duration lifetime) {
        return record(new OpenedSession(17, 14_000), "open", caller.user(), lifetime);
    }

    @Override
    public CompletableFuture<Long> renew(RemoteCaller caller, long session, boolean isUrgent) {
        return record(13_000L, "renew", session, isUrgent);
    }

    @Override
    public CompletableFuture<Void> close(RemoteCaller caller, long session) {
        return record(null, "close", session);
    }

    @Override
    public CompletableFuture<ClaimState> claim(
            RemoteCaller caller,
            long session,
            long number,
            ClaimKind kind,
            String name,
            String value,
            Duration wait) {
        return state(wait, "claim", session, number, kind, name, value, wait);
    }

    @Override
    public CompletableFuture<ClaimState> await(
            RemoteCaller caller, long session, long number, Duration wait) {
        return caller.mayWrite("lock:report")
                ? state(wait, "await", session, number, wait)
                : CompletableFuture.failedFuture(
                        new RemoteError(RemoteError.Code.NOPERM, "lock:report"));
    }

    @Override
    public CompletableFuture<Void> release(RemoteCaller caller, long session, long number) {
        return record(null, "release", session, number);
    }

    @Override
    public CompletableFuture<Claimants> members(
            ClaimKind kind, String name, long knownVersion, Duration wait) {
        return record(
                new Claimants(4, List.of(new Claimant(9, "shop#17", "v"))),
                "members",
                kind,
                name,
                knownVersion,
                wait);
    }

    @Override
    public CompletableFuture<OptionalLong> hold(
            RemoteCaller caller, String name, String holder, Duration time, long expiryMicros) {
        return record(
                holder.equals("me") ? OptionalLong.of(9) : OptionalLong.empty(),
                expiryMicros == Long.MAX_VALUE ? "hold" : "hold until " + expiryMicros,
                name,
                holder,
                time);
    }

    @Override
    public CompletableFuture<Boolean> keep(
            RemoteCaller caller, String name, String holder, long number, Duration time) {
        return record(true, "keep", name, holder, number, time);
    }

    @Override
    public CompletableFuture<Long> next(RemoteCaller caller, String sequence, long count) {
        return record(1L, "next", sequence, count);
    }

    @Override
    public CompletableFuture<Void> drop(RemoteCaller caller, String sequence) {
        return record(null, "drop", sequence);
    }

    @Override
    public CompletableFuture<Optional<ClaimState>> tryLock(
            RemoteCaller caller, long session, long number, String name) {
        return record(Optional.empty(), "try", session, number, name);
    }

    @Override
    public CompletableFuture<Versioned<String>> setting(RemoteCaller caller, String name) {
        return record(new Versioned<>(0, ""), "setting", name);
    }

    @Override
    public CompletableFuture<Boolean> putSetting(
            RemoteCaller caller, String name, String value, long version, String writer) {
        return record(true, "put", name, value, version, writer);
    }

    @Override
    public CompletableFuture<Versioned<SortedMap<String, String>>> settings(
            RemoteCaller caller, Predicate<String> isWanted, long knownVersion, Duration wait) {
        return record(new Versioned<>(1, new TreeMap<>()), "settings", knownVersion);
    }
}
