package dev.quorate.internal.node.call.body;

import dev.quorate.api.Outcome;
import dev.quorate.api.UnloadableState;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.call.BodyScope;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.InactiveVersion;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.ServiceHost;
import dev.quorate.internal.service.WorkingKey;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.types.Hash64;
import dev.quorate.message.Refusal;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Transaction;
import dev.quorate.node.UnknownException;
import dev.quorate.service.Codec;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.RequestId;
import dev.quorate.types.SlotSet;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the transactions of an application. Thread-safe.
public final class TransactionCalls {
    /// One instance, so that jobs can share a run.
    private static final Function<SlotAccess, KeyWorkspace> WORKSPACE = KeyWorkspace::new;

    /// The runner ends each job soon after its deadline; this covers a node that has failed.
    private static final Duration GRACE = Duration.ofSeconds(30);

    /// The first byte of a kept result that has the digest of its request. Those of a
    /// [ServiceAnswer] are lower, and those of an [EntityResult] higher.
    private static final int BOUND_RESULT = 3;

    private static final Outcome.Rejected LATE =
            new Outcome.Rejected(
                    Outcome.Code.TIMEOUT,
                    Outcome.Retry.NOW,
                    null,
                    "the deadline passed before the transaction began; choose a longer one");

    private final ClientNode node;
    private final List<String> hosted;

    private final ClassValue<BodyProfile> profiles = new Profiles();

    private static final class Profiles extends ClassValue<BodyProfile> {
        @Override
        protected BodyProfile computeValue(Class<?> body) {
            return new BodyProfile();
        }
    }

    /// Creates the calls of a node.
    public TransactionCalls(ClientNode node) {
        this.node = node;
        hosted =
                switch (node.machines()) {
                    case ServiceHost host -> host.services().transactional();
                    case EntityHost host -> List.copyOf(host.types().keySet());
                    default -> List.of();
                };
    }

    /// That of the node.
    public MinDeadline minDeadline() {
        return node.minDeadline();
    }

    /// See [dev.quorate.node.TransactionClient#transact].
    public <R extends @Nullable Object> R run(
            List<byte[]> keys, Function<Transaction, R> body, Duration deadline) {
        return await(start(keys, body, deadline), deadline);
    }

    /// See [dev.quorate.node.TransactionClient#transactAsync].
    public <R extends @Nullable Object> CompletableFuture<R> runAsync(
            List<byte[]> keys, Function<Transaction, R> body, Duration deadline) {
        CompletableFuture<R> result = start(keys, body, deadline);
        return GivingUp.on(result, result.whenCompleteAsync((_, _) -> {}, node.scheduler()::spawn));
    }

    private <R extends @Nullable Object> CompletableFuture<R> start(
            List<byte[]> keys, Function<Transaction, R> body, Duration deadline) {
        return observed(keys, body, (profile, own) -> start(profile, keys, own, deadline));
    }

    /// Observes a transaction of this node's own code, under the name of the class that has its
    /// body.
    ///
    /// @param start gets the profile of the body, and the body to run in its place
    private <R extends @Nullable Object, T extends @Nullable Object> CompletableFuture<T> observed(
            List<byte[]> keys,
            Function<Transaction, R> body,
            BiFunction<BodyProfile, Function<Transaction, R>, CompletableFuture<T>> start) {
        var subject =
                new CallObserver.Subject(
                        ObservedCall.Work.TRANSACTION,
                        "",
                        body.getClass().getNestHost().getSimpleName(),
                        () -> new String(keys.getFirst(), StandardCharsets.UTF_8),
                        "");
        ObservedCall call = node.observer().begin(subject);
        return call.endWith(() ->
                start.apply(
                        profiles.get(body.getClass()),
                        node.observer().around(subject, call, body)));
    }

    private <R extends @Nullable Object> CompletableFuture<R> start(
            BodyProfile profile,
            List<byte[]> keys,
            Function<Transaction, R> body,
            Duration deadline) {
        Source source = new Source(profile, node.id().value());
        Declared declared = declare(keys, profile.used);
        Function<KeyWorkspace, R> run =
                workspace ->
                        new OpenTransaction(node, workspace, profile.used, declared.slots())
                                .run(body);
        GroupTransaction local =
                GroupTransaction.of(node, profile, keys.getFirst(), declared.slots());
        return local == null
                ? new Call<R>(source, declared, run, deadline).start()
                : startAsEffect(local, source, declared, run, deadline);
    }

    /// The result of the effect is the number of its run, so the body's own needs no codec.
    private <R extends @Nullable Object> CompletableFuture<R> startAsEffect(
            GroupTransaction local,
            Source source,
            Declared declared,
            Function<KeyWorkspace, R> run,
            Duration deadline) {
        AtomicInteger runs = new AtomicInteger();
        Map<Integer, CompletableFuture<R>> endings = new ConcurrentHashMap<>();
        Function<EntityHost.Copy, Bytes> numbered =
                copy -> {
                    KeyWorkspace workspace = new KeyWorkspace(copy);
                    int number = runs.incrementAndGet();
                    CompletableFuture<R> ending = new CompletableFuture<>();
                    endings.put(number, ending);
                    try {
                        ending.complete(run.apply(workspace));
                    } catch (Refusal refusal) {
                        workspace.rollBack();
                        ending.completeExceptionally(refusal);
                    }
                    return new BytesWriter().i32(number).finish();
                };
        return local.<R>start(
                /* id= */ null,
                source.caller(),
                numbered,
                number -> Objects.requireNonNull(endings.get(new BytesReader(number).i32())),
                left -> new Call<R>(source, declared, run, left).start(),
                deadline);
    }

    /// See [dev.quorate.node.TransactionClient#transactOnce].
    public <R extends @Nullable Object> R runOnce(
            RequestId id,
            List<byte[]> keys,
            Codec<R> codec,
            Function<Transaction, R> body,
            Duration deadline) {
        AtomicBoolean isFirst = new AtomicBoolean();
        long request = digestOf(keys);
        Bytes kept;
        try {
            int slot = firstSlotOf(keys);
            KeptResult place =
                    new KeptResult.InMemory(SessionKey.of(id, KeySlot.vshardOfSlot(slot)), slot);
            kept = awaitOnce(place, keys, codec, body, isFirst, request, deadline);
        } catch (RejectedException rejected) {
            if (isFirst.get() && rejected.outcome().code() == Outcome.Code.INVALID) {
                throw rejected;
            }
            throw new UnknownException(
                    rejected.outcome().sentence()
                            + "; an earlier call with this id may have committed");
        }
        return valueOf(resultFor(request, kept), codec);
    }

    /// See [dev.quorate.node.TransactionClient#transactOnce(String, List, Class, Function)].
    ///
    /// @param keptFor null for the default time
    /// @param request the digest that a repetition must have too
    public <R extends @Nullable Object> R runOnce(
            String idempotencyKey,
            @Nullable Duration keptFor,
            long request,
            List<byte[]> keys,
            Codec<R> codec,
            Function<Transaction, R> body,
            Duration deadline) {
        KeptResult place = KeptResult.of(node, "transaction", idempotencyKey, keptFor);
        Bytes kept = awaitOnce(place, keys, codec, body, new AtomicBoolean(), request, deadline);
        return valueOf(resultFor(request, kept), codec);
    }

    private <R extends @Nullable Object> Bytes awaitOnce(
            KeptResult place,
            List<byte[]> keys,
            Codec<R> codec,
            Function<Transaction, R> body,
            AtomicBoolean isFirst,
            long request,
            Duration deadline) {
        return await(
                observed(
                        keys,
                        body,
                        (profile, own) -> {
                            Once<R> once =
                                    new Once<>(
                                            new Source(profile, node.id().value()),
                                            codec,
                                            own,
                                            isFirst,
                                            stored(request));
                            return startOnce(place, /* digest= */ null, keys, once, deadline);
                        }),
                deadline);
    }

    /// The digest of a request of which only the keys are known, in any order.
    public static long digestOf(List<byte[]> keys) {
        return keys.stream().mapToLong(key -> Hash64.of(Bytes.copyOf(key))).distinct().sum();
    }

    /// The digest to store with a result; null while some node could not read that.
    private @Nullable Long stored(long request) {
        int version = node.clusterVersion().getAsInt();
        return ClusterFeature.BOUND_IDEMPOTENCY_KEYS.isIn(version) ? request : null;
    }

    /// A result from before cluster version 8 fits every request.
    private static Bytes resultFor(long request, Bytes kept) {
        BytesReader in = readerOf(kept);
        return in.u8() == BOUND_RESULT ? resultWith(request, in) : kept;
    }

    /// The slot whose group coordinates a transaction.
    public static int firstSlotOf(List<byte[]> keys) {
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(
                    "a transaction needs at least one key: declare those that it uses");
        }
        return KeySlot.of(keys.getFirst());
    }

    private <R extends @Nullable Object> R valueOf(Bytes kept, Codec<R> codec) {
        if (kept.at(0) >= EntityResult.FIRST_TAG
                && EntityResult.decode(kept) instanceof EntityResult.Refused refused) {
            throw refused.toRefusal(formatsOf(refused.type()));
        }
        return codec.decode(BodyScope.valueOf(kept));
    }

    /// Like [#runOnce], but a rejection concerns only this call.
    ///
    /// @param digest of the caller's message, which a repetition must have too; null for none
    /// @return the kept result: an [EntityResult.Refused] or a [ServiceAnswer]. It fails with an
    ///   [EntityException] if that belongs to another message, and may complete on the reactor
    public <R extends @Nullable Object> CompletableFuture<Bytes> startOnce(
            KeptResult place,
            @Nullable Long digest,
            List<byte[]> keys,
            Source source,
            Codec<R> codec,
            Function<Transaction, R> body,
            Duration deadline) {
        CompletableFuture<Bytes> kept =
                startOnce(
                        place,
                        digest,
                        keys,
                        new Once<R>(source, codec, body, new AtomicBoolean(), /* request= */ null),
                        deadline);
        return digest == null ? kept : kept.thenApply(one -> resultWith(digest, readerOf(one)));
    }

    /// Where a transaction comes from.
    ///
    /// @param caller see [dev.quorate.internal.entity.wire.EntityRequest.Caller#id]
    public record Source(BodyProfile profile, long caller) {
        /// Each kind of a caller's transactions has its own turn at the CPUs. Never 0.
        private long turn() {
            return 1L << Integer.SIZE | Integer.toUnsignedLong(hashCode());
        }
    }

    /// @param isFirst is set if no result was kept
    /// @param request the digest to store with the result of a node's own call; null for none
    private record Once<R extends @Nullable Object>(
            Source source,
            Codec<R> codec,
            Function<Transaction, R> body,
            AtomicBoolean isFirst,
            @Nullable Long request) {}

    private <R extends @Nullable Object> CompletableFuture<Bytes> startOnce(
            KeptResult place,
            @Nullable Long digest,
            List<byte[]> keys,
            Once<R> once,
            Duration deadline) {
        BodyProfile profile = once.source().profile();
        Declared own = declare(keys, profile.used);
        own.reads().add(place.query());
        Declared declared =
                new Declared(
                        own.firstSlot(), own.slots().union(SlotSet.of(place.slot())), own.reads());
        Function<KeyWorkspace, Bytes> body =
                workspace -> {
                    Bytes kept = workspace.keptResult(place, node.code());
                    once.isFirst().set(kept == null);
                    profile.ran(workspace.isShared() && !mayBeEffect(declared.slots()));
                    if (kept == null) {
                        Bytes result = resultOf(workspace, once, declared.slots());
                        kept =
                                digest == null
                                        ? result
                                        : new BytesWriter().i64(digest).bytes(result).finish();
                        workspace.keepResult(place, kept, node.code());
                    }
                    return kept;
                };
        GroupTransaction local =
                GroupTransaction.of(node, profile, keys.getFirst(), declared.slots());
        // the log keeps the result of a session write, and does not run its repetition
        SessionKey id = place instanceof KeptResult.InMemory memory ? memory.key() : null;
        return local == null || (id != null && digest != null)
                ? new Call<>(once.source(), declared, body, deadline).start()
                : local.<Bytes>start(
                        id,
                        once.source().caller(),
                        copy ->
                                id == null
                                        ? body.apply(new KeyWorkspace(copy))
                                        : resultOf(new KeyWorkspace(copy), once, declared.slots()),
                        CompletableFuture::completedFuture,
                        left -> new Call<>(once.source(), declared, body, left).start(),
                        deadline);
    }

    /// Whether the leader of these slots would need no locks.
    private boolean mayBeEffect(SlotSet slots) {
        if (node.entities() == null) {
            return slots.size() == 1;
        }
        List<GroupId> owners = node.owners().get();
        return !owners.isEmpty() && slots.byGroup(vshard -> owners.get(vshard.value())).size() == 1;
    }

    private static BytesReader readerOf(Bytes kept) {
        if (kept.isEmpty()) {
            throw ErasedKeys.resultErased();
        }
        return new BytesReader(kept);
    }

    private static Bytes resultWith(long digest, BytesReader kept) {
        if (kept.i64() != digest) {
            throw new EntityException(
                    EntityException.Kind.KEY_REUSED, CauseWords.KEY_REUSED + ": use a new key");
        }
        return kept.bytes();
    }

    private EntityFormats formatsOf(String name) {
        EntityType type =
                node.machines() instanceof EntityHost host ? host.types().get(name) : null;
        return type == null ? EntityFormats.STANDARD : type.formats();
    }

    private <R extends @Nullable Object> Bytes resultOf(
            KeyWorkspace workspace, Once<R> once, SlotSet declared) {
        Bytes result = answerOf(workspace, once, declared);
        Long request = once.request();
        return request == null
                ? result
                : new BytesWriter().u8(BOUND_RESULT).i64(request).bytes(result).finish();
    }

    private <R extends @Nullable Object> Bytes answerOf(
            KeyWorkspace workspace, Once<R> once, SlotSet declared) {
        Set<String> used = once.source().profile().used;
        Codec<R> codec = once.codec();
        try {
            Bytes encoded =
                    codec.encode(
                            new OpenTransaction(node, workspace, used, declared).run(once.body()));
            var _ = codec.decode(encoded); // fails before the commit, and not after it
            return new ServiceAnswer.Value(encoded).encode();
        } catch (Refusal refusal) {
            workspace.rollBack();
            String type = used.stream().findFirst().orElse("");
            return EntityResult.Refused.of(type, formatsOf(type), refusal).encode();
        } catch (RejectedException rejected) {
            if (rejected.outcome().code() != Outcome.Code.REFUSED) {
                throw rejected;
            }
            workspace.rollBack();
            return new ServiceAnswer.Refused(rejected.outcome().sentence()).encode();
        }
    }

    private <R extends @Nullable Object> R await(CompletableFuture<R> result, Duration deadline) {
        return node.await(
                result,
                deadline.plus(GRACE),
                () ->
                        new UnknownException(
                                "the transaction has no outcome long after its deadline"));
    }

    private record Declared(int firstSlot, SlotSet slots, List<SlotBytes> reads) {}

    private Declared declare(List<byte[]> keys, Set<String> used) {
        BodyScope.requireOutside();
        int firstSlot = firstSlotOf(keys);
        Collection<String> services = used.isEmpty() ? hosted : used;
        int[] slots = new int[keys.size()];
        List<SlotBytes> reads = new ArrayList<>();
        for (int i = 0; i < slots.length; i++) {
            slots[i] = KeySlot.of(keys.get(i));
            for (String service : services) {
                String key = new String(keys.get(i), StandardCharsets.UTF_8);
                reads.add(
                        node.machines() instanceof EntityHost host
                                ? host.fetching(service, key)
                                : new SlotBytes(slots[i], WorkingKey.fetching(service, key)));
            }
        }
        return new Declared(firstSlot, SlotSet.of(slots), reads);
    }

    /// One call, which is usually one job.
    private final class Call<R extends @Nullable Object> {
        private final Source source;
        private final Declared declared;
        private final Function<KeyWorkspace, R> body;
        private final long endNanos;
        private final CompletableFuture<R> result = new CompletableFuture<>();

        Call(Source source, Declared declared, Function<KeyWorkspace, R> body, Duration deadline) {
            this.source = source;
            this.declared = declared;
            this.body = body;
            endNanos = node.scheduler().nanos() + deadline.toNanos();
        }

        CompletableFuture<R> start() {
            // the queries of a state machine would not see the buffered writes of other bodies
            submit(
                    node.machines() instanceof Services || node.entities() != null
                            ? TransactionJob.Mode.SHARED
                            : TransactionJob.Mode.ALONE);
            return result;
        }

        private void submit(TransactionJob.Mode mode) {
            if (result.isDone()) {
                return;
            }
            if (node.scheduler().nanos() - endNanos >= 0) {
                result.completeExceptionally(new RejectedException(LATE));
                return;
            }
            CompletableFuture<R> job =
                    node.runner()
                            .run(
                                    new TransactionJob<KeyWorkspace, R>(
                                                    mode,
                                                    declared.firstSlot(),
                                                    declared.slots(),
                                                    declared.reads(),
                                                    WORKSPACE,
                                                    body,
                                                    node.until(endNanos))
                                            .postponedWith(source.turn()));
            var _ = GivingUp.on(job, result);
            var _ =
                    job.whenComplete((value, failure) -> {
                        switch (failure) {
                            case null -> result.complete(value);
                            case InactiveVersion version ->
                                    node.scheduler().spawn(() -> submitAfter(version, mode));
                            // another body of the run may have caused it
                            case UnloadableState _ when mode == TransactionJob.Mode.SHARED ->
                                    submit(TransactionJob.Mode.ALONE);
                            default -> {
                                node.bodyFailed("a transaction body", failure);
                                result.completeExceptionally(failure);
                            }
                        }
                    });
        }

        private void submitAfter(InactiveVersion version, TransactionJob.Mode mode) {
            try {
                version.await(node, endNanos);
                submit(mode);
            } catch (RuntimeException failure) {
                result.completeExceptionally(failure);
            }
        }
    }
}
