package dev.quorate.internal.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.Procedure;
import dev.quorate.internal.node.call.body.BodyProfile;
import dev.quorate.internal.node.call.body.KeptResult;
import dev.quorate.internal.node.call.body.TransactionCalls;
import dev.quorate.internal.node.runtime.CallbackThreads;
import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.internal.observation.TraceText;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.message.Refusal;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Transaction;
import dev.quorate.node.UnknownException;
import dev.quorate.query.RefusableInput;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the batches and procedures of clients, whose code may block. Thread-safe.
final class RemoteTransactions {
    private static final Codec<List<Bytes>> REPLIES =
            new Codec<>() {
                @Override
                public Bytes encode(List<Bytes> replies) {
                    BytesWriter out = new BytesWriter().i32(replies.size());
                    replies.forEach(out::bytes);
                    return EntityChecks.require(
                            out.finish(), EntityLimits.VALUE_BYTES, "the reply of a transaction");
                }

                @Override
                public List<Bytes> decode(Bytes encoded) {
                    BytesReader in = new BytesReader(encoded);
                    return Stream.generate(in::bytes).limit(in.count(4)).toList();
                }
            };

    /// An older transaction waits for a lock or a leader, and must not hold back the others.
    private static final long COUNTED_NANOS = 1_000_000_000;

    /// Procedures that only read may wait for a change, so they stop counting sooner.
    private static final long QUERY_COUNTED_NANOS = 100_000_000;

    private final ClientNode node;
    private final TransactionCalls calls;
    private final ResultShares shares;

    /// For the functions that give keys. No thread waits for a transaction, so one serves many.
    private final Executor starts;

    private final SenderWindows transactions;
    private final SenderWindows queries;

    private final Map<String, BodyProfile> profiles = new ConcurrentHashMap<>();

    private final Supplier<Quorate> owner;
    private final Supplier<Map<String, Procedure>> procedures;

    /// What makes the attempts of a call one write.
    ///
    /// @param idempotencyKey null if the client has none
    /// @param digest of the messages, for that key
    /// @param yields whether the client would rather wait itself, if a key has a backlog
    record Identity(
            WriteId id,
            @Nullable IdempotencyKey idempotencyKey,
            LongSupplier digest,
            boolean yields) {}

    RemoteTransactions(
            ClientNode node,
            Supplier<Map<String, Procedure>> procedures,
            Supplier<Quorate> owner,
            ResultShares shares) {
        this.shares = shares;
        this.procedures = procedures;
        this.node = node;
        this.owner = owner;
        calls = new TransactionCalls(node);
        starts = new CallbackThreads(node.scheduler()::spawn);
        transactions = new SenderWindows(node.scheduler(), starts, COUNTED_NANOS);
        queries = new SenderWindows(node.scheduler(), Runnable::run, QUERY_COUNTED_NANOS);
    }

    CompletableFuture<List<Bytes>> batch(
            List<String> keys,
            List<Function<Transaction, Bytes>> steps,
            Identity id,
            String trace,
            Duration limit) {
        long endNanos = node.scheduler().nanos() + limit.toNanos();
        CallObserver.Subject subject = subjectOf("batch", trace);
        ObservedCall call = node.observer().begin(subject);
        Function<Transaction, List<Bytes>> body =
                node.observer()
                        .around(
                                subject,
                                call,
                                tx -> steps.stream().map(step -> step.apply(tx)).toList());
        return endWith(
                call,
                () ->
                        spawn(
                                starts,
                                () ->
                                        inTurn(
                                                id,
                                                "batch",
                                                keys,
                                                () ->
                                                        transact(
                                                                "batch",
                                                                id,
                                                                keys,
                                                                body,
                                                                node.until(endNanos)))));
    }

    private static CallObserver.Subject subjectOf(String name, String trace) {
        return new CallObserver.Subject(
                ObservedCall.Work.PROCEDURE,
                "",
                name,
                () -> "",
                trace.isEmpty() ? "" : TraceText.checked(trace));
    }

    private static <T> CompletableFuture<T> endWith(
            ObservedCall call, Supplier<CompletableFuture<T>> start) {
        CompletableFuture<T> result = started(start);
        var _ =
                result.whenComplete((_, failure) -> {
                    Throwable cause = failure == null ? null : causeOf(failure);
                    if (cause instanceof RemoteError error
                            && error.code() == RemoteError.Code.REFUSED) {
                        call.endAs("refused");
                    } else if (cause instanceof RemoteError error
                            && error.code() == RemoteError.Code.BACKLOG) {
                        call.endAs("postponed");
                    } else {
                        call.end(cause);
                    }
                });
        return result;
    }

    CompletableFuture<RemoteData.Called> call(
            String name,
            Bytes json,
            WriteId id,
            @Nullable IdempotencyKey idempotencyKey,
            boolean yields,
            String trace,
            Duration limit) {
        Map<String, Procedure> registered = procedures.get();
        Procedure procedure = registered.get(name);
        if (procedure == null) {
            throw new EntityException(
                    EntityException.Kind.UNKNOWN_MESSAGE,
                    "this node has no procedure \"%s\", only %s: add it with Quorate.register"
                            .formatted(PrintableText.line(name), registered.keySet()));
        }
        Object message =
                Objects.requireNonNull(RemoteMessage.decode(procedure.messages(), name, json));
        StoredType replies = procedure.replies();
        Identity identity =
                new Identity(
                        id,
                        idempotencyKey,
                        () ->
                                Hash64.of(
                                        procedure
                                                .stored()
                                                .sorted(procedure.stored().encode(message))),
                        yields);
        String scope = "call " + name;
        CallObserver observer = node.observer();
        CallObserver.Subject subject = subjectOf(name, trace);
        ObservedCall call = observer.begin(subject);
        return switch (procedure.body()) {
            case Procedure.Transacts(var keysOf, var code) -> {
                Function<Transaction, List<Bytes>> body =
                        observer.around(
                                subject,
                                call,
                                tx -> List.of(replies.encode(code.apply(tx, message))));
                yield endWith(
                        call,
                        () ->
                                transacting(
                                        scope, identity, () -> keysOf.apply(message), body, limit));
            }
            case Procedure.Asks(var code) -> {
                Function<Quorate, Bytes> body =
                        observer.around(
                                subject,
                                call,
                                self -> ask(name, procedure, () -> code.apply(self, message)));
                yield endWith(
                        call,
                        () -> query(callerOf(id, scope), limit, () -> body.apply(owner.get())));
            }
        };
    }

    private CompletableFuture<RemoteData.Called> transacting(
            String scope,
            Identity identity,
            Supplier<List<String>> keysOf,
            Function<Transaction, List<Bytes>> body,
            Duration limit) {
        long endNanos = node.scheduler().nanos() + limit.toNanos();
        return spawn(
                starts,
                () -> {
                    List<String> keys = keysOf.get();
                    return inTurn(
                                    identity,
                                    scope,
                                    keys,
                                    () ->
                                            transact(
                                                    scope,
                                                    identity,
                                                    keys,
                                                    body,
                                                    node.until(endNanos)))
                            .thenApply(reply ->
                                    new RemoteData.Called(
                                            reply.getFirst(),
                                            profileOf(scope).isContended() ? "" : keys.getFirst()));
                });
    }

    private CompletableFuture<RemoteData.Called> query(
            String caller, Duration limit, Supplier<Bytes> body) {
        long endNanos = node.scheduler().nanos() + limit.toNanos();
        Executor threads = task -> node.scheduler().spawnPreemptible(WriteId.idOf(caller), task);
        Supplier<CompletableFuture<RemoteData.Called>> run =
                () -> {
                    if (node.until(endNanos).toNanos() <= 1) {
                        throw new RemoteError(
                                RemoteError.Code.TRYAGAIN,
                                "earlier calls of this client have used up its deadline");
                    }
                    return CompletableFuture.completedFuture(new RemoteData.Called(body.get(), ""));
                };
        return inWindow(queries, caller, List.of(), /* yields= */ false, () -> spawn(threads, run));
    }

    /// Each procedure of a client takes turns as a caller of its own (rule G1).
    private static String callerOf(WriteId id, String scope) {
        return id.sender() + scope;
    }

    private BodyProfile profileOf(String scope) {
        return profiles.computeIfAbsent(scope, _ -> new BodyProfile());
    }

    private Bytes ask(String name, Procedure procedure, Supplier<@Nullable Object> code) {
        try {
            return procedure.replies().encodeReply(code.get());
        } catch (Refusal refusal) {
            throw RemoteError.of(EntityResult.Refused.of("", procedure.formats(), refusal));
        } catch (Throwable failure) {
            if (failure instanceof RefusableInput input && !input.reasonForClient().isEmpty()) {
                throw RemoteError.of(
                        EntityResult.Refused.of(
                                "", procedure.formats(), new Refusal(input.reasonForClient())));
            }
            node.bodyFailed("the procedure " + name, failure);
            throw failure;
        }
    }

    private CompletableFuture<List<Bytes>> transact(
            String scope,
            Identity identity,
            List<String> keys,
            Function<Transaction, List<Bytes>> body,
            Duration limit) {
        List<byte[]> encoded = keys.stream().map(key -> key.getBytes(UTF_8)).toList();
        int home = TransactionCalls.firstSlotOf(encoded);
        IdempotencyKey key = identity.idempotencyKey();
        KeptResult place =
                key == null
                        ? new KeptResult.InMemory(
                                identity.id().transactionKey(KeySlot.vshardOfSlot(home)), home)
                        : KeptResult.of(node, scope, key.text(), key.kept());
        Long digest = key == null ? null : identity.digest().getAsLong();
        Supplier<CompletableFuture<Bytes>> attempt =
                () ->
                        calls.startOnce(
                                place,
                                digest,
                                encoded,
                                new TransactionCalls.Source(
                                        profileOf(scope),
                                        WriteId.idOf(callerOf(identity.id(), scope))),
                                REPLIES,
                                body,
                                limit);
        CompletableFuture<Bytes> kept =
                place instanceof KeptResult.InMemory memory
                        ? counted(shares.admit(identity.id().sender(), memory.key()), attempt)
                        : attempt.get();
        return kept.thenApply(RemoteTransactions::repliesIn);
    }

    private static List<Bytes> repliesIn(Bytes kept) {
        if (kept.at(0) >= EntityResult.FIRST_TAG
                && EntityResult.decode(kept) instanceof EntityResult.Refused refused) {
            throw RemoteError.of(refused);
        }
        return switch (ServiceAnswer.decode(kept)) {
            case ServiceAnswer.Value(Bytes replies) -> REPLIES.decode(replies);
            case ServiceAnswer.Refused(String sentence) -> throw RemoteError.refusal(sentence);
        };
    }

    private static CompletableFuture<Bytes> counted(
            ResultShares.Ticket ticket, Supplier<CompletableFuture<Bytes>> attempt) {
        return started(attempt)
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        ticket.applied(result.length());
                    } else if (!(causeOf(failure) instanceof UnknownException)) {
                        ticket.rejected();
                    }
                });
    }

    private static <T> CompletableFuture<T> started(Supplier<CompletableFuture<T>> start) {
        try {
            return start.get();
        } catch (Throwable failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }

    /// @param start does not block
    private <T> CompletableFuture<T> inTurn(
            Identity identity,
            String scope,
            List<String> keys,
            Supplier<CompletableFuture<T>> start) {
        return inWindow(
                transactions, callerOf(identity.id(), scope), keys, identity.yields(), start);
    }

    private <T> CompletableFuture<T> inWindow(
            SenderWindows windows,
            String sender,
            List<String> keys,
            boolean yields,
            Supplier<CompletableFuture<T>> start) {
        CompletableFuture<T> result = new CompletableFuture<>();
        windows.submit(
                        sender,
                        keys,
                        yields,
                        () -> {
                            GivingUp.relay(started(start), result);
                            return result;
                        })
                .map(busy -> HexFormat.of().toHexDigits(Hash64.of(Bytes.utf8(busy))))
                .ifPresent(id ->
                        result.completeExceptionally(
                                new RemoteError(RemoteError.Code.BACKLOG, id)));
        return result;
    }

    private <T> CompletableFuture<T> spawn(Executor threads, Supplier<CompletableFuture<T>> start) {
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> {
            var _ =
                    started(start)
                            .whenComplete((value, failure) -> {
                                if (failure == null) {
                                    result.complete(value);
                                } else {
                                    result.completeExceptionally(forClient(causeOf(failure)));
                                }
                            });
        });
        return result;
    }

    private Throwable forClient(Throwable failure) {
        return switch (failure) {
            case RemoteError _, EntityException _, RejectedException _, UnknownException _ ->
                    failure;
            // the transaction was undone; the message may hold data that the user may not read
            default ->
                    new EntityException(
                            EntityException.Kind.HANDLER_FAILED,
                            "the application has thrown a %s, and nothing was changed: see the log of %s"
                                    .formatted(failure.getClass().getName(), node.id()));
        };
    }
}
