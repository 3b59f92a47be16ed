package dev.quorate.node.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.StoredType;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.message.Refusal;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Transaction;
import dev.quorate.node.UnknownException;
import dev.quorate.node.call.ClientNode;
import dev.quorate.node.call.Procedure;
import dev.quorate.node.call.body.BodyProfile;
import dev.quorate.node.call.body.KeptResult;
import dev.quorate.node.call.body.TransactionCalls;
import dev.quorate.service.Codec;
import dev.quorate.service.ServiceAnswer;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Hash64;
import dev.quorate.types.KeySlot;
import dev.quorate.types.PrintableText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the batches and procedures of clients, each on a thread that may block. Thread-safe.
final class RemoteTransactions {
    private static final Codec<List<Bytes>> REPLIES =
            new Codec<>() {
                @Override
                public Bytes encode(List<Bytes> replies) {
                    BytesWriter out = new BytesWriter().i32(replies.size());
                    replies.forEach(out::bytes);
                    return EntityLimits.require(
                            out.finish(), EntityLimits.VALUE_BYTES, "the reply of a transaction");
                }

                @Override
                public List<Bytes> decode(Bytes encoded) {
                    BytesReader in = new BytesReader(encoded);
                    return Stream.generate(in::bytes).limit(in.count(4)).toList();
                }
            };

    private final ClientNode node;
    private final TransactionCalls calls;
    private final ResultShares shares;
    private final Map<String, BodyProfile> profiles = new ConcurrentHashMap<>();
    private final Supplier<Quorate> owner;
    private final Supplier<Map<String, Procedure>> procedures;

    /// What makes the attempts of a call one write.
    ///
    /// @param idempotencyKey null if the client has none
    /// @param digest of the messages, for that key
    record Identity(WriteId id, @Nullable String idempotencyKey, LongSupplier digest) {}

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
    }

    CompletableFuture<List<Bytes>> batch(
            List<String> keys,
            List<Function<Transaction, Bytes>> steps,
            Identity id,
            Duration limit) {
        return spawn(
                node.scheduler()::spawn,
                () ->
                        transact(
                                "batch",
                                id,
                                keys,
                                tx -> steps.stream().map(step -> step.apply(tx)).toList(),
                                limit));
    }

    CompletableFuture<RemoteData.Called> call(
            String name, Bytes json, WriteId id, @Nullable String idempotencyKey, Duration limit) {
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
                        id, idempotencyKey, () -> Hash64.of(procedure.stored().encode(message)));
        String scope = "call " + name;
        // the body of a transaction gets its thread from the runner
        Executor threads =
                procedure.body() instanceof Procedure.Asks
                        ? node.scheduler()::spawnPreemptible
                        : node.scheduler()::spawn;
        return spawn(
                threads,
                () ->
                        switch (procedure.body()) {
                            case Procedure.Transacts(var keysOf, var code) -> {
                                List<String> keys = keysOf.apply(message);
                                List<Bytes> reply =
                                        transact(
                                                scope,
                                                identity,
                                                keys,
                                                tx ->
                                                        List.of(
                                                                replies.encode(
                                                                        code.apply(tx, message))),
                                                limit);
                                yield new RemoteData.Called(
                                        reply.getFirst(),
                                        profileOf(scope).isContended() ? "" : keys.getFirst());
                            }
                            case Procedure.Asks(var code) ->
                                    new RemoteData.Called(
                                            ask(
                                                    name,
                                                    procedure,
                                                    () -> code.apply(owner.get(), message)),
                                            "");
                        });
    }

    private BodyProfile profileOf(String scope) {
        return profiles.computeIfAbsent(scope, _ -> new BodyProfile());
    }

    private Bytes ask(String name, Procedure procedure, Supplier<@Nullable Object> code) {
        try {
            return procedure.replies().encode(code.get());
        } catch (Refusal refusal) {
            throw RemoteError.of(EntityResult.Refused.of("", procedure.formats(), refusal));
        } catch (Throwable failure) {
            node.bodyFailed("the procedure " + name, failure);
            throw failure;
        }
    }

    private List<Bytes> transact(
            String scope,
            Identity identity,
            List<String> keys,
            Function<Transaction, List<Bytes>> body,
            Duration limit) {
        List<byte[]> encoded = keys.stream().map(key -> key.getBytes(UTF_8)).toList();
        int home = TransactionCalls.firstSlotOf(encoded);
        String key = identity.idempotencyKey();
        KeptResult place =
                key == null
                        ? new KeptResult.InMemory(
                                identity.id().transactionKey(KeySlot.vshardOfSlot(home)), home)
                        : KeptResult.of(node, scope, key);
        Long digest = key == null ? null : identity.digest().getAsLong();
        Supplier<Bytes> attempt =
                () ->
                        calls.attemptOnce(
                                place, digest, encoded, profileOf(scope), REPLIES, body, limit);
        Bytes kept =
                place instanceof KeptResult.InMemory memory
                        ? counted(shares.admit(identity.id().sender(), memory.key()), attempt)
                        : attempt.get();
        if (kept.at(0) >= EntityResult.FIRST_TAG
                && EntityResult.decode(kept) instanceof EntityResult.Refused refused) {
            throw RemoteError.of(refused);
        }
        return switch (ServiceAnswer.decode(kept)) {
            case ServiceAnswer.Value(Bytes replies) -> REPLIES.decode(replies);
            case ServiceAnswer.Refused(String sentence) -> throw RemoteError.refusal(sentence);
        };
    }

    private static Bytes counted(ResultShares.Ticket ticket, Supplier<Bytes> attempt) {
        try {
            Bytes result = attempt.get();
            ticket.applied(result.length());
            return result;
        } catch (RuntimeException failure) {
            if (!(failure instanceof UnknownException)) {
                ticket.rejected();
            }
            throw failure;
        }
    }

    private <T> CompletableFuture<T> spawn(Executor threads, Supplier<T> blocking) {
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                result.complete(blocking.get());
            } catch (RemoteError | EntityException | RejectedException | UnknownException typed) {
                result.completeExceptionally(typed);
            } catch (Throwable own) {
                // the transaction was undone; the message may hold data that the user may
                // not read
                result.completeExceptionally(
                        new EntityException(
                                EntityException.Kind.HANDLER_FAILED,
                                "the application has thrown a %s, and nothing was changed: see the log of %s"
                                        .formatted(own.getClass().getName(), node.id())));
            }
        });
        return result;
    }
}
