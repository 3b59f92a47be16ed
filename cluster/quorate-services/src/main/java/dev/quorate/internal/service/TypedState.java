package dev.quorate.internal.service;

import dev.quorate.api.NotYet;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.types.Hash64;
import dev.quorate.service.Codec;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.TransactionalState;
import dev.quorate.types.Bytes;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A [ServiceState] behind bytes.
///
/// @param name of the service, for messages
/// @param factory creates an empty state
/// @param onShared reports such an object; the state is saved all the same
public record TypedState<
        C, Q extends @Nullable Object, A extends @Nullable Object, S extends @Nullable Object>(
        String name,
        ServiceState<C, Q, A, S> state,
        Service.Codecs<C, Q, A, S> codecs,
        Supplier<? extends ServiceState<C, Q, A, S>> factory,
        Consumer<SharedMutableObject> onShared) {

    /// A new instance of the same service.
    TypedState<C, Q, A, S> empty() {
        return new TypedState<>(name, factory.get(), codecs, factory, _ -> {});
    }

    /// The same instance, whose saves report shared objects.
    TypedState<C, Q, A, S> reportingTo(BiConsumer<String, Throwable> reports) {
        return new TypedState<>(
                name,
                state,
                codecs,
                factory,
                shared -> reports.accept("State of " + place() + " may change at a load", shared));
    }

    /// The same instance, with the format of states that a [DataVersion] demands.
    TypedState<C, Q, A, S> in(int version) {
        int clusterVersion = DataVersion.clusterVersion(version);
        Codec<S> states = ExactCodec.of(codecs.state()).inClusterVersion(clusterVersion);
        if (DataVersion.isStrict(version)) {
            states =
                    DataVersion.hasAnyText(version)
                            ? ExactCodec.of(states.strict()).withAnyText()
                            : states.strict();
        }
        return new TypedState<>(
                name,
                state,
                new Service.Codecs<>(
                        codecs.command(),
                        codecs.query(),
                        ExactCodec.of(codecs.answer()).inClusterVersion(clusterVersion),
                        states),
                factory,
                onShared);
    }

    int version() {
        return Math.max(codecs.command().version(), codecs.query().version());
    }

    /// Stops the replica at data of a newer version, which it would misread.
    ///
    /// @param what has that version, for the message
    void requireVersion(int version, String what) {
        int needed = DataVersion.serviceVersion(version);
        int own = version();
        if (needed > own) {
            throw new UnknownCommand(
                    "%s needs version %d of service %s, and this node has version %d"
                            .formatted(what, needed, name, own));
        }
    }

    /// Applies a command.
    ///
    /// @param version the one that the entry names
    /// @param failed receives an exception after which the state may have changed
    /// @throws UnknownCommand if it cannot be decoded
    ServiceAnswer apply(
            ServiceRequest request,
            int version,
            long index,
            long stampMicros,
            UserCode code,
            Consumer<Throwable> failed) {
        requireVersion(version, "the command");
        boolean isLegacy = version == ServiceRequest.UNVERSIONED;
        C command;
        try {
            command = DataVersion.codec(codecs.command(), version).decode(request.payload());
        } catch (IllegalArgumentException malformed) {
            // another version of the program has written it: an answer would let replicas differ
            throw new UnknownCommand(
                    "a command of service %s in entry %d cannot be decoded: %s"
                            .formatted(name, index, malformed.getMessage()));
        }
        return code.call(
                place(),
                () -> {
                    A answer =
                            state.apply(
                                    new ServiceCommand<>(
                                            request.key(), command, index, stampMicros));
                    return new ServiceAnswer.Value(
                            (isLegacy ? codecs.answer().legacy() : codecs.answer()).encode(answer));
                },
                failure -> {
                    UserCode.requireDeterministic(failure);
                    return answerTo(failure, /* mayWait= */ isLegacy, failed);
                });
    }

    /// Names the service in reports.
    String place() {
        return "service " + name;
    }

    private ServiceAnswer answerTo(Throwable failure, boolean mayWait, Consumer<Throwable> failed) {
        if (failure instanceof CommandRefused refused) {
            return new ServiceAnswer.Refused(String.valueOf(refused.getMessage()));
        }
        if (failure instanceof UnknownCommand || (mayWait && failure instanceof NotYet)) {
            throw (RuntimeException) failure;
        }
        failed.accept(failure);
        return ServiceAnswer.Refused.failure(name, failure);
    }

    /// Answers a query.
    ///
    /// @throws NotYet if it must wait
    ServiceAnswer query(ServiceRequest request, int version, UserCode code) {
        requireVersion(version, "the query");
        return code.call(
                place(),
                () -> new ServiceAnswer.Value(answer(request.key(), request.payload())),
                failure ->
                        answerTo(
                                failure,
                                /* mayWait= */ true,
                                cause -> code.failed("a query of " + place(), cause)));
    }

    /// Like [#apply], but passes on all exceptions.
    Bytes execute(String key, Bytes command, long index, long stampMicros) {
        return codecs.answer()
                .encode(
                        state.apply(
                                new ServiceCommand<>(
                                        key,
                                        codecs.command().decode(command),
                                        index,
                                        stampMicros)));
    }

    /// Like [#query], but passes on all exceptions.
    Bytes answer(String key, Bytes query) {
        return codecs.answer().encode(state.query(key, codecs.query().decode(query)));
    }

    /// The whole state, or that of a key, in a spool that the caller closes.
    Spool spool(@Nullable String key, Supplier<Spool> spools) {
        Spool spool = spools.get();
        try {
            codecs.state().encodeTo(part(key), spool);
            return spool;
        } catch (SharedMutableObject shared) {
            onShared.accept(shared);
            return spool;
        } catch (Throwable failure) {
            spool.close();
            throw failure;
        }
    }

    /// Whether the codec of the state overrides [Codec#decodeFrom].
    boolean isStreamed() {
        return Arrays.stream(codecs.state().getClass().getMethods())
                .anyMatch(method ->
                        method.getName().equals("decodeFrom")
                                && method.getDeclaringClass() != Codec.class);
    }

    private S part(@Nullable String key) {
        return key == null ? state.save() : movable().save(key);
    }

    /// A new instance with the whole state, or with only one key.
    TypedState<C, Q, A, S> copy(@Nullable String key, Supplier<Spool> spools) {
        TypedState<C, Q, A, S> copy = empty();
        if (key == null || contains(key)) {
            try (Spool saved = spool(key, spools)) {
                if (key == null) {
                    copy.load(saved);
                } else {
                    copy.remove(key);
                    copy.movable().add(decode(saved));
                }
            }
        }
        return copy;
    }

    /// The encoded size of the whole state or of a key; stops counting soon after `bytesMax`.
    long encodedBytes(@Nullable String key, long bytesMax) {
        long[] count = {0};
        try {
            if (key == null || contains(key)) {
                codecs.state()
                        .encodeTo(
                                part(key),
                                (_, _, length) -> {
                                    count[0] += length;
                                    if (count[0] > bytesMax) {
                                        throw new IllegalStateException(
                                                "the state is larger than " + bytesMax);
                                    }
                                });
            }
        } catch (SharedMutableObject shared) {
            onShared.accept(shared);
        } catch (RuntimeException failure) {
            if (count[0] <= bytesMax) {
                throw failure;
            }
        }
        return count[0];
    }

    boolean freesMemory(Bytes command) {
        return state.freesMemory(codecs.command().decode(command));
    }

    void load(Spool saved) {
        state.load(decode(saved));
    }

    void load(Bytes saved) {
        state.load(decode(saved));
    }

    /// The state of a key, or with null the whole state, whether or not it would load back equal.
    Bytes saveUnchecked(@Nullable String key) {
        return ExactCodec.of(codecs.state()).encodeUnchecked(part(key));
    }

    /// The [Codec#digestOfContent] of a key, or with null of the whole state.
    long digest(@Nullable String key) {
        return codecs.state().digestOfContent(part(key));
    }

    private S decode(Bytes saved) {
        return decoded(() -> codecs.state().decode(saved));
    }

    private S decode(Spool saved) {
        return decoded(() -> codecs.state().decodeFrom(saved::reader));
    }

    private S decoded(Supplier<S> decoder) {
        try {
            return decoder.get();
        } catch (UnknownField newer) {
            throw new UnknownCommand(
                    "a state of service %s cannot be loaded: %s"
                            .formatted(name, newer.getMessage()));
        }
    }

    /// Checks that this instance, which has just loaded a state, saves the same one.
    void requireSaves(Spool loaded, Supplier<Spool> spools) {
        Codec<S> codec = codecs.state();
        try (Spool again = spool(null, spools)) {
            if (!StateStreams.areEqual(loaded, again)
                    && codec.digestFrom(loaded.reader()) != codec.digestFrom(again.reader())) {
                requireEqual(
                        /* key= */ null,
                        StateStreams.readAll(loaded.reader()),
                        StateStreams.readAll(again.reader()));
            }
        }
    }

    private void requireEqual(@Nullable String key, Bytes saved, Bytes again) {
        Codec<S> codec = codecs.state();
        if (saved.equals(again) || codec.digest(saved) == codec.digest(again)) {
            return;
        }
        // a codec without a digest of its own may write a hash table in any order
        if (codec.digest(saved) == Hash64.of(saved)
                && (isPermutation(saved, again) || Objects.equals(decode(saved), decode(again)))) {
            return;
        }
        throw new ChangedByLoad(this, key);
    }

    private static boolean isPermutation(Bytes one, Bytes other) {
        byte[] first = one.toByteArray();
        byte[] second = other.toByteArray();
        Arrays.sort(first);
        Arrays.sort(second);
        return Arrays.equals(first, second);
    }

    // ---- moves of keys --------------------------------------------------------------------------

    public boolean isMovable() {
        return state instanceof MovableState;
    }

    /// @throws IllegalStateException if the keys cannot move
    private MovableState<C, Q, A, S> movable() {
        if (state instanceof MovableState<C, Q, A, S> movable) {
            return movable;
        }
        throw new IllegalStateException("the keys of service " + name + " cannot move");
    }

    Collection<String> keys() {
        return movable().keys();
    }

    boolean contains(String key) {
        return state instanceof TransactionalState<C, Q, A, S> own
                ? own.contains(key)
                : keys().contains(key);
    }

    int countOthers(String key) {
        return keys().size() - (contains(key) ? 1 : 0);
    }

    /// The state of a key, after a trial load; null if it has none.
    ///
    /// @throws UnloadableState if that fails
    @Nullable Bytes saveVerified(String key) {
        return contains(key) ? export(key) : null;
    }

    /// Like [#saveVerified], but the trial load only looks for exceptions, as before cluster
    /// version 5.
    @Nullable Bytes saveLoadable(String key) {
        try {
            Bytes saved = contains(key) ? saveUnchecked(key) : null;
            empty().replace(key, saved);
            return saved;
        } catch (Throwable failure) {
            throw unloadable(key, failure);
        }
    }

    Bytes save(String key) {
        return encode(codecs.state(), movable().save(key));
    }

    private Bytes encode(Codec<S> codec, S saved) {
        try {
            return codec.encode(saved);
        } catch (SharedMutableObject shared) {
            onShared.accept(shared);
            return ExactCodec.of(codec).encodeUnchecked(saved);
        }
    }

    /// The state of a key for another group.
    ///
    /// @throws UnloadableState if that group would not load it back equal
    Bytes export(String key) {
        try {
            Codec<S> codec = codecs.state();
            Bytes saved = encode(codec, movable().save(key));
            TypedState<C, Q, A, S> trial = empty();
            trial.replace(key, saved);
            trial.requireEqual(
                    key, saved, ExactCodec.of(codec).encodeUnchecked(trial.movable().save(key)));
            trial.remove(key); // later, an exception of remove would stop the replicas

            return saved;
        } catch (Throwable failure) {
            throw unloadable(key, failure);
        }
    }

    private UnloadableState unloadable(String key, Throwable failure) {
        if (!(failure instanceof StackOverflowError)) {
            UserCode.requireDeterministic(failure);
        }
        return new UnloadableState(
                "a key of service %s in %s does not load".formatted(name, ServiceShards.of(key)),
                failure);
    }

    /// @param saved null for no state
    void replace(String key, @Nullable Bytes saved) {
        if (saved == null) {
            remove(key);
            return;
        }
        S decoded = decode(saved);
        remove(key);
        movable().add(decoded);
    }

    void remove(String key) {
        movable().remove(key);
    }
}
