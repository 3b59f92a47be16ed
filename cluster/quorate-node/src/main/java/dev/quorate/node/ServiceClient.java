package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.node.AssembledNode;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.call.PositionedRead;
import dev.quorate.internal.node.call.ServiceRequests;
import dev.quorate.internal.node.call.view.OpenSnapshot;
import dev.quorate.internal.node.memory.BudgetGate;
import dev.quorate.internal.node.query.BuiltInQueries;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.service.SnapshotQuery;
import dev.quorate.internal.service.WatchQuery;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceChange;
import dev.quorate.service.ServiceEvent;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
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
/// the latter, and leaves the thread interrupted. A write whose `apply` throws anything but a
/// [dev.quorate.service.CommandRefused] ends with a [ServiceFailedException].
///
/// A group keeps the result of a write for its deadline plus 5 seconds, and at most
/// `limits.remembered` of them. An exception of a codec on the caller's node reaches only the
/// caller.
///
/// @param <C> commands
/// @param <Q> queries
/// @param <A> answers to both
public final class ServiceClient<C, Q extends @Nullable Object, A extends @Nullable Object> {
    private final Service<C, Q, A> service;
    private final AssembledNode node;
    private final Session session;
    private final Duration limit;
    private final @Nullable String idempotencyKey;
    private final ServiceRequests<C, Q, A> requests;

    ServiceClient(Service<C, Q, A> service, AssembledNode node) {
        this(
                service,
                node,
                node.shards().session(),
                Shards.DEFAULT_DEADLINE,
                /* idempotencyKey= */ null);
    }

    private ServiceClient(
            Service<C, Q, A> service,
            AssembledNode node,
            Session session,
            Duration limit,
            @Nullable String idempotencyKey) {
        this.idempotencyKey = idempotencyKey;
        this.service = service;
        this.node = node;
        this.session = session;
        this.limit = node.entityClient().node.minDeadline().lengthen(limit);
        requests =
                new ServiceRequests<C, Q, A>(
                        service,
                        node,
                        node.rolloutGate(),
                        new BudgetGate(node.serviceBudget(), node.shards(), node.scheduler()));
    }

    /// The same client with another deadline for each read and write than the default of 5 seconds.
    ///
    /// @param deadline at most half an hour
    public ServiceClient<C, Q, A> withDeadline(Duration deadline) {
        Session.requireLimit(deadline);
        return new ServiceClient<>(service, node, session, deadline, idempotencyKey);
    }

    /// Lets [#write] apply a command once for all calls with the same key and this idempotency key,
    /// for half an hour. Later calls get the first answer. With another command they fail with an
    /// [dev.quorate.entity.EntityException] of the kind `KEY_REUSED`.
    public ServiceClient<C, Q, A> once(String idempotencyKey) {
        String checked = EntityRequest.Once.of(idempotencyKey, EntityRequest.Once.KEPT).key();
        return new ServiceClient<>(service, node, session, limit, checked);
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
        CompletableFuture<Outcome> asked =
                requests.submit(
                        key,
                        command,
                        limit,
                        (entry, left) ->
                                idempotencyKey == null
                                        ? session.submit(vshard(key), entry, left)
                                        : session.attempt(
                                                requests.keyOf(
                                                        key,
                                                        command,
                                                        idempotencyKey,
                                                        node.scheduler().wallMicros()),
                                                vshard(key),
                                                entry,
                                                left),
                        refusal -> refusal);
        return GivingUp.on(asked, asked.thenApply(this::result));
    }

    /// Applies a command once, however often and by whichever process it is sent with this id:
    /// store the id first, and repeat the call after a crash. Another command fails as with
    /// [#once].
    public A writeOnce(RequestId id, String key, C command) {
        return await(writeOnceAsync(id, key, command));
    }

    /// Like [#writeOnce], without blocking.
    public CompletableFuture<A> writeOnceAsync(RequestId id, String key, C command) {
        CompletableFuture<Outcome> asked =
                requests.submit(
                        key,
                        command,
                        limit,
                        (entry, left) ->
                                session.submitOnce(
                                        requests.bound(
                                                SessionKey.of(id, vshard(key)), key, command),
                                        entry,
                                        left),
                        // an earlier call may have been applied through another node
                        refusal -> new Outcome.Unknown(refusal.sentence()));
        return GivingUp.on(asked, asked.thenApply(this::result));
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

    /// Queries the service once per group, with the key `""`. Each state then has exactly the keys
    /// that its group owns, so every key counts once, also while it moves. Each group is read at
    /// its own moment, and its writes wait meanwhile.
    public List<A> readEach(Q query) {
        return readEach(node.queries().within(limit), query);
    }

    /// Queries the service once per group, with other options, such as a read level.
    public List<A> readEach(Queries queries, Q query) {
        return OpenSnapshot.ofGroups(service, gather(queries, SnapshotQuery.Scope.GROUP, query));
    }

    /// Queries every key of a [dev.quorate.service.MovableState] once, like [#readEach].
    public SortedMap<String, A> readEachKey(Q query) {
        return readEachKey(node.queries().within(limit), query);
    }

    /// Queries every key once, with other options, such as a read level.
    public SortedMap<String, A> readEachKey(Queries queries, Q query) {
        return OpenSnapshot.ofKeys(service, gather(queries, SnapshotQuery.Scope.EACH_KEY, query));
    }

    private List<Bytes> gather(Queries queries, SnapshotQuery.Scope scope, Q query) {
        int version = service.queries().versionOf(query);
        node.rolloutGate().awaitActive(service.name(), version, /* isWrite= */ false, limit);
        Bytes request =
                new ServiceRequest(
                                service.name(),
                                "",
                                ExactCodec.of(service.queries()).encodeRequest(query))
                        .encode(version);
        return queries.gather(
                BuiltInQueries.READ_SERVICES, new SnapshotQuery(scope, request).encode());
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
        CompletableFuture<PositionedRead> asked = requests.ask(key, query, level, deadline);
        return GivingUp.on(
                asked,
                asked.thenApply(read ->
                        new Reading<A>(
                                answer(ServiceAnswer.decode(read.result())), read.position())));
    }

    /// Watches the commands that are applied to `key`, in whichever group it is. [#watchEvents]
    /// also reports timeouts.
    ///
    /// @param after what the caller knows: the position of a [Reading] or of an earlier [Watch]
    /// @param consumer called for one change at a time
    public Watch watch(String key, Watch.Position after, Consumer<ServiceChange<C, A>> consumer) {
        return follow(key, after, /* wantsEveryWake= */ false, commandsTo(consumer));
    }

    /// Like [#watch(String, Watch.Position, Consumer)], with an index that the caller has read
    /// since the key was last moved to another group.
    public Watch watch(String key, long after, Consumer<ServiceChange<C, A>> consumer) {
        return watch(key, new Watch.Position(node.shards().epochOf(vshard(key)), after), consumer);
    }

    /// Watches the commands that are applied to any key of a group. Indexes of different groups are
    /// independent of each other.
    public Watch watch(GroupId group, long after, Consumer<ServiceChange<C, A>> consumer) {
        return watchEvents(group, after, commandsTo(consumer));
    }

    /// Watches everything that changes `key`: commands, timeouts and failed commands.
    ///
    /// @param after the position of a [Reading] or of an earlier [Watch]
    /// @param consumer called for one event at a time
    public Watch watchEvents(
            String key, Watch.Position after, Consumer<ServiceEvent<C, A>> consumer) {
        return follow(key, after, /* wantsEveryWake= */ true, consumer);
    }

    private Watch follow(
            String key,
            Watch.Position after,
            boolean wantsEveryWake,
            Consumer<ServiceEvent<C, A>> consumer) {
        Watch.Source source =
                Watch.following(
                        node.shards(),
                        vshard(key),
                        request ->
                                new WatchQuery(service.name(), key, request, wantsEveryWake)
                                        .encode());
        return Watch.start(
                source, after, change -> consumer.accept(ServiceEvent.of(service, change)));
    }

    /// Watches everything that changes the keys of a group, including vShards that arrive and
    /// leave. Ends with a [RejectedException] when the group is merged into another one.
    public Watch watchEvents(GroupId group, long after, Consumer<ServiceEvent<C, A>> consumer) {
        return Watch.start(
                new GroupEvents(node, group, service.name()),
                after,
                change -> consumer.accept(ServiceEvent.of(service, change)));
    }

    private Consumer<ServiceEvent<C, A>> commandsTo(Consumer<ServiceChange<C, A>> consumer) {
        return event -> {
            if (event instanceof ServiceChange<C, A> change) {
                consumer.accept(change);
            }
        };
    }

    private static VShardId vshard(String key) {
        return ServiceRequests.vshardOf(key);
    }

    private A result(Outcome write) {
        ServiceAnswer answer = ServiceAnswer.decode(Outcomes.applied(write).result());
        if (answer instanceof ServiceAnswer.Refused refused
                && refused.isFailureOf(service.name())) {
            throw new ServiceFailedException(refused.sentence(), null);
        }
        try {
            return answer(answer);
        } catch (RejectedException refused) {
            throw refused;
        } catch (Throwable malformed) {
            throw new ServiceFailedException(
                    "the answer of " + service + " cannot be decoded", malformed);
        }
    }

    private A answer(ServiceAnswer answer) {
        return switch (answer) {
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
