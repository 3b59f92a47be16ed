package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.service.ChangesQuery;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceAnswer;
import dev.quorate.service.ServiceChange;
import dev.quorate.service.ServiceRequest;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Access to a service from any node. Thread-safe.
///
/// Writes are applied exactly once: the client repeats them after a change of leader, and gets the
/// first result. Methods that return no future block, and are meant for virtual threads.
///
/// Methods throw, or their futures fail with, a [RejectedException] if the request was not applied
/// and never will be, and an [UnknownException] if that is not known. An interrupted call throws
/// the latter, and leaves the thread interrupted.
///
/// @param <C> commands
/// @param <Q> queries
/// @param <A> answers to both
public final class ServiceClient<C, Q extends @Nullable Object, A extends @Nullable Object> {
    private final Service<C, Q, A> service;
    private final Quorate node;
    private final Session session;
    private final Duration limit;

    ServiceClient(Service<C, Q, A> service, Quorate node) {
        this(service, node, node.shards().session(), Shards.DEFAULT_DEADLINE);
    }

    private ServiceClient(Service<C, Q, A> service, Quorate node, Session session, Duration limit) {
        this.service = service;
        this.node = node;
        this.session = session;
        this.limit = limit;
    }

    /// The same client with another deadline for each read and write than the default of 5 seconds.
    ///
    /// @param deadline at most half an hour
    public ServiceClient<C, Q, A> withDeadline(Duration deadline) {
        Session.requireLimit(deadline);
        return new ServiceClient<>(service, node, session, deadline);
    }

    /// An answer, and the state that it was read from.
    ///
    /// @param position includes all changes that the answer includes: [#watch] continues from here
    public record Reading<A extends @Nullable Object>(A answer, Watch.Position position) {
        /// The last log entry that the answer includes.
        public long index() {
            return position.index();
        }
    }

    /// Applies a command to the state of `key`.
    public A write(String key, C command) {
        return await(writeAsync(key, command));
    }

    /// Like [#write], without blocking.
    public CompletableFuture<A> writeAsync(String key, C command) {
        CompletableFuture<Outcome> asked = session.submit(vshard(key), encode(key, command), limit);
        return GivingUp.on(asked, asked.thenApply(this::answer));
    }

    /// Applies a command once, however often and by whichever process it is sent with this id:
    /// store the id first, and repeat the call after a crash.
    public A writeOnce(RequestId id, String key, C command) {
        return await(writeOnceAsync(id, key, command));
    }

    /// Like [#writeOnce], without blocking.
    public CompletableFuture<A> writeOnceAsync(RequestId id, String key, C command) {
        CompletableFuture<Outcome> asked =
                session.submitOnce(id, vshard(key), encode(key, command), limit);
        return GivingUp.on(asked, asked.thenApply(this::answer));
    }

    /// Queries the state of `key`; sees every write that was acknowledged before.
    public A read(String key, Q query) {
        return await(readAsync(key, query, ReadLevel.LINEARIZABLE, limit)).answer();
    }

    /// Queries the state of `key` with no parameter, for services whose queries are [Void].
    @SuppressWarnings("NullAway") // the only value of Void is null
    public A read(String key) {
        return read(key, null);
    }

    /// Like [#read], and also returns the index from which on changes can be watched.
    public Reading<A> readWithIndex(String key, Q query) {
        return await(readAsync(key, query, ReadLevel.LINEARIZABLE, limit));
    }

    /// Queries the state of `key`, without blocking.
    ///
    /// @param deadline how long to wait, also for a state that has an answer
    ///   ([dev.quorate.api.NotYet])
    public CompletableFuture<Reading<A>> readAsync(
            String key, Q query, ReadLevel level, Duration deadline) {
        Bytes payload =
                new ServiceRequest(service.name(), key, service.queries().encode(query)).encode();
        // if the vShard moves meanwhile, a watch from this position ends at once
        long epoch = node.shards().epochOf(vshard(key));
        CompletableFuture<Outcome> asked =
                node.shards().ask(vshard(key), payload, level, deadline, Reach.FORWARD);
        return GivingUp.on(
                asked,
                asked.thenApply(outcome -> {
                    long index = Outcomes.applied(outcome).at().index();
                    return new Reading<>(answer(outcome), new Watch.Position(epoch, index));
                }));
    }

    /// Watches the commands that are applied to `key`.
    ///
    /// @param after what the caller knows: the position of a [Reading] or of an earlier [Watch]
    /// @param consumer called for one change at a time
    public Watch watch(String key, Watch.Position after, Consumer<ServiceChange<C, A>> consumer) {
        return Watch.start(
                source(key), after, change -> consumer.accept(ServiceChange.of(service, change)));
    }

    /// Like [#watch(String, Watch.Position, Consumer)], with an index that the caller has read
    /// since the key was last moved to another group.
    public Watch watch(String key, long after, Consumer<ServiceChange<C, A>> consumer) {
        return watch(after, consumer, source(key));
    }

    private Watch.Source source(String key) {
        return Watch.source(
                node.shards(),
                vshard(key),
                index -> new ChangesQuery(service.name(), key, index).encode());
    }

    /// Watches the commands that are applied to any key of a group. Indexes of different groups are
    /// independent of each other.
    public Watch watch(GroupId group, long after, Consumer<ServiceChange<C, A>> consumer) {
        ReplicatedGroup watched = node.group(group);
        return watch(
                after,
                consumer,
                new Watch.Source() {
                    @Override
                    public CompletableFuture<Outcome> after(long index, Watch.Replica replica) {
                        Bytes query = new ChangesQuery(service.name(), null, index).encode();
                        return watched.ask(query, replica.level(), Watch.WAIT, replica.reach());
                    }

                    @Override
                    public boolean isOpen() {
                        return node.shards().isOpen();
                    }
                });
    }

    private Watch watch(long after, Consumer<ServiceChange<C, A>> consumer, Watch.Source source) {
        return Watch.start(
                source, after, change -> consumer.accept(ServiceChange.of(service, change)));
    }

    private static VShardId vshard(String key) {
        return KeySlot.vshardOf(key.getBytes(StandardCharsets.UTF_8));
    }

    /// Encodes a command, and checks that it can be decoded: one that cannot would stop all
    /// replicas.
    private Bytes encode(String key, C command) {
        Bytes payload = service.commands().encode(command);
        try {
            var _ = service.commands().decode(payload);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "the command cannot be decoded again: " + malformed.getMessage(), malformed);
        }
        return new ServiceRequest(service.name(), key, payload).encode();
    }

    private A answer(Outcome outcome) {
        return switch (ServiceAnswer.decode(Outcomes.applied(outcome).result())) {
            case ServiceAnswer.Value(Bytes encoded) -> service.answers().decode(encoded);
            case ServiceAnswer.Refused(String sentence) ->
                    throw new RejectedException(
                            new Outcome.Rejected(
                                    Outcome.Code.REFUSED,
                                    Outcome.Retry.NEVER,
                                    /* leader= */ null,
                                    sentence));
        };
    }

    private static <T extends @Nullable Object> T await(CompletableFuture<T> answer) {
        try {
            return answer.get();
        } catch (InterruptedException _) {
            answer.cancel(false);
            Thread.currentThread().interrupt();
            throw new UnknownException(
                    "the thread was interrupted before the reply; a write may still be applied");
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new CompletionException(failure.getCause());
        }
    }
}
