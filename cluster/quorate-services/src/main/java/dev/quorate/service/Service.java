package dev.quorate.service;

import dev.quorate.internal.service.HostedService;
import dev.quorate.internal.service.TypedState;
import dev.quorate.internal.types.Unicode;
import dev.quorate.types.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A kind of service: its name, its state and the format of its commands. Nodes host it
/// ([Services]), clients use it.
///
/// @param <C> commands
/// @param <Q> queries
/// @param <A> answers to both
public final class Service<C, Q extends @Nullable Object, A extends @Nullable Object> {
    /// Maximum number of bytes of a name.
    public static final int NAME_BYTES_MAX = 64;

    private final String name;
    private final Codec<C> commands;
    private final Codec<Q> queries;
    private final Codec<A> answers;
    private final Supplier<TypedState<?, ?, ?, ?>> create;
    // found on first use: a state may refer to the constant that holds its service
    private volatile @Nullable Boolean isTransactional;

    private Service(
            String name,
            Codec<C> commands,
            Codec<Q> queries,
            Codec<A> answers,
            Supplier<TypedState<?, ?, ?, ?>> create) {
        this.name = name;
        this.commands = commands;
        this.queries = queries;
        this.answers = answers;
        this.create = create;
    }

    /// The formats of a service.
    ///
    /// @param state the format of saved states
    public record Codecs<
            C, Q extends @Nullable Object, A extends @Nullable Object, S extends @Nullable Object>(
            Codec<C> command, Codec<Q> query, Codec<A> answer, Codec<S> state) {}

    /// Defines a service.
    ///
    /// @param name written into each command: the same on all nodes, and never changed
    /// @param state creates the empty state of a group
    public static <
                    C,
                    Q extends @Nullable Object,
                    A extends @Nullable Object,
                    S extends @Nullable Object>
            Service<C, Q, A> of(
                    String name,
                    Supplier<? extends ServiceState<C, Q, A, S>> state,
                    Codecs<C, Q, A, S> codecs) {
        int length = Bytes.utf8(Unicode.require(name, "the name of a service")).length();
        if (length == 0 || length > NAME_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the name of a service has 1 to %d bytes; \"%s\" has %d"
                            .formatted(NAME_BYTES_MAX, name, length));
        }
        return new Service<>(
                name,
                codecs.command(),
                codecs.query(),
                codecs.answer(),
                () -> new TypedState<>(name, state.get(), codecs, state, _ -> {}));
    }

    /// The name.
    public String name() {
        return name;
    }

    /// The version of the service in this program; see [Since].
    public int version() {
        return Math.max(commands.version(), queries.version());
    }

    /// The format of commands.
    public Codec<C> commands() {
        return commands;
    }

    /// The format of queries.
    public Codec<Q> queries() {
        return queries;
    }

    /// The format of answers.
    public Codec<A> answers() {
        return answers;
    }

    /// Whether its state is a [TransactionalState].
    public boolean isTransactional() {
        Boolean known = isTransactional;
        if (known == null) {
            known = newState().state() instanceof TransactionalState;
            isTransactional = known;
        }
        return known;
    }

    /// The empty state of a group.
    public HostedService create() {
        return new HostedService(newState());
    }

    public TypedState<?, ?, ?, ?> newState() {
        return create.get();
    }

    @Override
    public String toString() {
        return "service " + name;
    }
}
