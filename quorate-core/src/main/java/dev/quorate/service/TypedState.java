package dev.quorate.service;

import dev.quorate.api.NotYet;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.types.Bytes;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A [ServiceState] behind bytes.
///
/// @param name of the service, for messages
record TypedState<
        C, Q extends @Nullable Object, A extends @Nullable Object, S extends @Nullable Object>(
        String name, ServiceState<C, Q, A, S> state, Service.Codecs<C, Q, A, S> codecs) {
    /// Stops the replica at data of a newer version, which it would misread.
    ///
    /// @param what has that version, for the message
    void requireVersion(int needed, String what) {
        int own = Math.max(codecs.command().version(), codecs.query().version());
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
            Consumer<RuntimeException> failed) {
        requireVersion(version, "the command");
        boolean isLegacy = version == ServiceRequest.UNVERSIONED;
        C command;
        try {
            command =
                    (isLegacy ? codecs.command().legacy() : codecs.command())
                            .decode(request.payload());
        } catch (IllegalArgumentException malformed) {
            // another version of the program has written it: an answer would let replicas differ
            throw new UnknownCommand(
                    "a command of service %s in entry %d cannot be decoded: %s"
                            .formatted(name, index, malformed.getMessage()));
        }
        try {
            A answer =
                    state.apply(new ServiceCommand<>(request.key(), command, index, stampMicros));
            return new ServiceAnswer.Value(
                    (isLegacy ? codecs.answer().legacy() : codecs.answer()).encode(answer));
        } catch (CommandRefused refused) {
            return new ServiceAnswer.Refused(String.valueOf(refused.getMessage()));
        } catch (RuntimeException failure) {
            if (failure instanceof UnknownCommand || (isLegacy && failure instanceof NotYet)) {
                throw failure;
            }
            failed.accept(failure);
            return ServiceAnswer.Refused.failure(name, failure);
        }
    }

    /// Answers a query.
    ///
    /// @throws NotYet if it must wait
    ServiceAnswer query(ServiceRequest request, int version) {
        requireVersion(version, "the query");
        try {
            A answer = state.query(request.key(), codecs.query().decode(request.payload()));
            return new ServiceAnswer.Value(codecs.answer().encode(answer));
        } catch (CommandRefused refused) {
            return new ServiceAnswer.Refused(String.valueOf(refused.getMessage()));
        } catch (UnknownCommand | NotYet control) {
            throw control;
        } catch (RuntimeException failure) {
            return ServiceAnswer.Refused.failure(name, failure);
        }
    }

    Bytes save() {
        return codecs.state().encode(state.save());
    }

    void load(Bytes saved) {
        state.load(codecs.state().decode(saved));
    }

    // ---- moves of keys --------------------------------------------------------------------------

    boolean isMovable() {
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

    Bytes save(String key) {
        return codecs.state().encode(movable().save(key));
    }

    /// The state of a key for another group.
    ///
    /// @param isLegacy whether nodes of older releases may load it
    /// @throws UnloadableState if that group could not decode it
    Bytes export(String key, boolean isLegacy) {
        try {
            Bytes saved =
                    (isLegacy ? codecs.state().legacy() : codecs.state())
                            .encode(movable().save(key));
            var _ = codecs.state().decode(saved);
            return saved;
        } catch (RuntimeException | StackOverflowError failure) {
            throw new UnloadableState(
                    "a key of service %s in %s does not load"
                            .formatted(name, ServiceShards.of(key)),
                    failure);
        }
    }

    void add(Bytes saved) {
        movable().add(codecs.state().decode(saved));
    }

    void remove(String key) {
        movable().remove(key);
    }
}
