package dev.quorate.internal.remote;

import dev.quorate.api.Outcome;
import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.coordination.ClaimReply;
import dev.quorate.internal.coordination.ClaimRequest;
import dev.quorate.internal.coordination.ClaimServer;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.coordination.CoordinationEffect;
import dev.quorate.internal.coordination.Coordinator;
import dev.quorate.internal.coordination.ServedCall;
import dev.quorate.internal.metadata.ClaimRefusal;
import dev.quorate.internal.metadata.ClientClaim;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.node.call.stepped.MachineDriver;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.types.Checksums;
import dev.quorate.metadata.ClientChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The shell of a node's [ClaimServer]: turns commands into requests, and replies into results and
/// errors. Thread-safe.
final class ServedCoordination implements RemoteCoordination {
    /// The numbers of one `Q.NEXT`; far below what a recovery skips.
    private static final long COUNT_MAX = 1_000_000;

    private static final Duration READ = Duration.ofSeconds(1);

    private final MetadataPort zero;
    private final RemoteParts.Numbers numbers;
    private final MachineDriver<ClaimServer> driver;

    ServedCoordination(RemoteParts parts) {
        zero = parts.zero();
        numbers = parts.numbers();
        Scheduler scheduler = parts.node().scheduler();
        driver =
                new MachineDriver<>(
                        zero,
                        scheduler,
                        parts.executor(),
                        own ->
                                new ClaimServer(
                                        parts.node().id(),
                                        own.now(),
                                        scheduler::randomId,
                                        effect -> own.send((CoordinationEffect.Propose) effect),
                                        () -> own.deliver(zero.ask(READ), ClaimServer::confirmed)));
    }

    @Override
    public CompletableFuture<OpenedSession> open(RemoteCaller caller, Duration lifetime) {
        return call(
                caller,
                () -> new ClaimRequest.Open(lifetime),
                reply -> new OpenedSession(done(reply).id(), done(reply).detail()));
    }

    @Override
    public CompletableFuture<Long> renew(RemoteCaller caller, long session, boolean isUrgent) {
        return call(
                caller,
                () -> new ClaimRequest.Renew(session, isUrgent),
                reply -> done(reply).detail());
    }

    @Override
    public CompletableFuture<Void> close(RemoteCaller caller, long session) {
        return withoutResult(caller, () -> new ClaimRequest.Close(session));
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
        return call(
                caller,
                () ->
                        new ClaimRequest.Claim(
                                session, number, textOf(kind), name, Bytes.utf8(value), wait),
                ServedCoordination::state);
    }

    @Override
    public CompletableFuture<ClaimState> await(
            RemoteCaller caller, long session, long number, Duration wait) {
        return call(
                caller,
                () -> new ClaimRequest.Await(session, number, wait),
                ServedCoordination::state);
    }

    @Override
    public CompletableFuture<Void> release(RemoteCaller caller, long session, long number) {
        return withoutResult(caller, () -> new ClaimRequest.Release(session, number));
    }

    @Override
    public CompletableFuture<Claimants> members(
            ClaimKind kind, String name, long knownVersion, Duration wait) {
        return call(
                /* caller= */ null,
                () -> new ClaimRequest.Members(textOf(kind), name, knownVersion, wait),
                ServedCoordination::claimants);
    }

    @Override
    public CompletableFuture<OptionalLong> hold(
            RemoteCaller caller, String name, String holder, Duration time, long expiryMicros) {
        return call(
                caller,
                () -> new ClaimRequest.Hold(name, holder, 0, time, expiryMicros),
                ServedCoordination::timedToken);
    }

    @Override
    public CompletableFuture<Boolean> keep(
            RemoteCaller caller, String name, String holder, long number, Duration time) {
        return call(
                caller,
                () -> {
                    ClientChange.requireNumber(number);
                    return new ClaimRequest.Hold(name, holder, number, time);
                },
                reply -> timedToken(reply).isPresent());
    }

    @Override
    public CompletableFuture<Optional<ClaimState>> tryLock(
            RemoteCaller caller, long session, long number, String name) {
        return call(
                caller,
                () -> new ClaimRequest.Try(session, number, name),
                reply ->
                        reply instanceof ClaimReply.Refused refused
                                        && refused.cause() == ClaimRefusal.HELD
                                ? Optional.empty()
                                : Optional.of(state(reply)));
    }

    @Override
    public CompletableFuture<Versioned<String>> setting(RemoteCaller caller, String name) {
        return call(
                caller,
                () -> new ClaimRequest.GetSetting(name),
                reply -> {
                    ClaimReply.Setting one = expect(ClaimReply.Setting.class, reply);
                    return new Versioned<>(one.version(), one.value());
                });
    }

    @Override
    public CompletableFuture<Boolean> putSetting(
            RemoteCaller caller, String name, String value, long version, String writer) {
        Bytes own = Checksums.sha256(new BytesWriter().text(caller.user()).text(writer).finish());
        return call(
                caller,
                () -> new ClaimRequest.PutSetting(name, value, version, own),
                reply -> done(reply).id() == 1);
    }

    @Override
    public CompletableFuture<Versioned<SortedMap<String, String>>> settings(
            RemoteCaller caller, Predicate<String> isWanted, long knownVersion, Duration wait) {
        return call(
                caller,
                () -> new ClaimRequest.ReadSettings(isWanted, knownVersion, wait),
                reply -> {
                    ClaimReply.Settings all = expect(ClaimReply.Settings.class, reply);
                    return new Versioned<>(all.version(), all.values());
                });
    }

    @Override
    public CompletableFuture<Long> next(RemoteCaller caller, String sequence, long count) {
        return count > COUNT_MAX
                ? CompletableFuture.failedFuture(
                        RemoteError.malformed(
                                "at most " + COUNT_MAX + " numbers are taken at once"))
                : onSequence(sequence, () -> new CoordinationCall.Take(sequence, count));
    }

    @Override
    public CompletableFuture<Void> drop(RemoteCaller caller, String sequence) {
        return onSequence(sequence, () -> new CoordinationCall.Drop(sequence)).thenAccept(_ -> {});
    }

    private CompletableFuture<Long> onSequence(String sequence, Supplier<CoordinationCall> call) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        try {
            requireSequences(sequence);
            var _ =
                    numbers.call(call.get(), Coordinator.GRACE)
                            .thenAccept(ended -> complete(result, () -> first(ended)));
        } catch (IllegalArgumentException bad) {
            result.completeExceptionally(RemoteError.malformed(String.valueOf(bad.getMessage())));
        } catch (RemoteError refusal) {
            result.completeExceptionally(refusal);
        }
        return result;
    }

    private void requireSequences(String sequence) {
        if (sequence.startsWith("\0")) {
            throw RemoteError.malformed("the name of a sequence must not begin with U+0000");
        }
        if (zero.view().version() == 0) {
            throw new RemoteError(RemoteError.Code.TRYAGAIN, "this node is starting");
        }
    }

    private static long first(CallResult taken) {
        return switch (taken) {
            case CallResult.Done(long first) -> first;
            case CallResult.Refused(var outcome) ->
                    throw outcome.cause() == Outcome.Cause.SEQUENCES_FULL
                            ? new RemoteError(
                                    RemoteError.Code.LIMIT,
                                    outcome.sentence() + " Clients have dropSequence and Q.DROP.")
                            : RemoteError.of(outcome);
            case CallResult.InDoubt(String sentence) ->
                    throw new RemoteError(RemoteError.Code.UNKNOWN, sentence);
            case CallResult.Missed() -> throw new IllegalStateException("numbers are not awaited");
        };
    }

    private CompletableFuture<Void> withoutResult(
            RemoteCaller caller, Supplier<ClaimRequest> request) {
        CompletableFuture<ClaimReply.Done> asked = call(caller, request, ServedCoordination::done);
        CompletableFuture<Void> result = new CompletableFuture<>();
        var _ =
                asked.whenComplete((_, failure) -> {
                    if (failure == null) {
                        result.complete(null);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        return GivingUp.on(asked, result);
    }

    /// @param caller null for a call that belongs to no user
    /// @param reading throws the [RemoteError] of a reply that is no result
    private <T> CompletableFuture<T> call(
            @Nullable RemoteCaller caller,
            Supplier<ClaimRequest> creation,
            Function<ClaimReply, T> reading) {
        ClaimRequest request;
        try {
            request = creation.get();
            if (caller != null) {
                ClientChange.requireText("a user's name", caller.user());
            }
        } catch (IllegalArgumentException bad) {
            return CompletableFuture.failedFuture(
                    RemoteError.malformed(String.valueOf(bad.getMessage())));
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        ServedCall call =
                new ServedCall(
                        caller == null ? "" : caller.user(),
                        key -> caller != null && caller.mayWrite(key),
                        reply -> complete(result, () -> reading.apply(reply)));
        driver.post(server -> server.start(call, request));
        var _ =
                result.whenComplete((_, _) -> {
                    if (result.isCancelled()) {
                        driver.post(_ -> call.cancel());
                    }
                });
        return result;
    }

    private static <T> void complete(CompletableFuture<T> result, Supplier<T> value) {
        try {
            result.complete(value.get());
        } catch (RemoteError error) {
            result.completeExceptionally(error);
        }
    }

    private static String textOf(ClaimKind kind) {
        return switch (kind) {
            case LOCK -> ClientClaim.LOCK;
            case ELECTION -> QueuedClaim.ELECTION;
            case SERVICE -> QueuedClaim.SERVICE;
        };
    }

    private static ClaimReply.Done done(ClaimReply reply) {
        return expect(ClaimReply.Done.class, reply);
    }

    private static <T extends ClaimReply> T expect(Class<T> result, ClaimReply reply) {
        if (result.isInstance(reply)) {
            return result.cast(reply);
        }
        throw errorOf(reply);
    }

    private static ClaimState state(ClaimReply reply) {
        return new ClaimState(done(reply).id(), done(reply).detail() == 1);
    }

    private static OptionalLong timedToken(ClaimReply reply) {
        boolean isMissed =
                reply instanceof ClaimReply.Refused(ClaimRefusal cause, _)
                        && (cause == ClaimRefusal.HELD || cause == ClaimRefusal.ENDED);
        return isMissed || done(reply).id() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(done(reply).id());
    }

    private static Claimants claimants(ClaimReply reply) {
        if (!(reply instanceof ClaimReply.Queue(long version, List<QueuedClaim> claims))) {
            throw errorOf(reply);
        }
        return new Claimants(
                version,
                claims.stream()
                        .map(one -> new Claimant(one.token(), one.owner(), one.value().toUtf8()))
                        .toList());
    }

    private static RemoteError errorOf(ClaimReply reply) {
        return switch (reply) {
            case ClaimReply.Refused(ClaimRefusal cause, String sentence) ->
                    switch (cause) {
                        case ENDED -> new RemoteError(RemoteError.Code.ENDED, sentence);
                        case RELEASED -> new RemoteError(RemoteError.Code.RELEASED, sentence);
                        case NOPERM -> new RemoteError(RemoteError.Code.NOPERM, sentence);
                        case LIMIT -> new RemoteError(RemoteError.Code.LIMIT, sentence);
                        case HELD, LATE -> new RemoteError(RemoteError.Code.TRYAGAIN, sentence);
                        case NUMBER_IN_USE ->
                                new RemoteError(RemoteError.Code.INVALID, cause + " " + sentence);
                    };
            case ClaimReply.Invalid(String kind, String sentence) ->
                    new RemoteError(RemoteError.Code.INVALID, kind + " " + sentence);
            case ClaimReply.Unavailable(String sentence) ->
                    new RemoteError(RemoteError.Code.TRYAGAIN, sentence);
            case ClaimReply.InDoubt(String sentence) ->
                    new RemoteError(RemoteError.Code.UNKNOWN, sentence);
            case ClaimReply.Done _,
                    ClaimReply.Queue _,
                    ClaimReply.Setting _,
                    ClaimReply.Settings _ ->
                    throw new IllegalStateException("not an error: " + reply);
        };
    }
}
