package dev.quorate.client;

import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.FeedFilter;
import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.ClientCore;
import dev.quorate.internal.client.core.ClientCounters;
import dev.quorate.internal.client.core.ClientSettings;
import dev.quorate.internal.client.core.OnceOption;
import dev.quorate.internal.client.core.SessionClaim;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.internal.client.socket.ClientDriver;
import dev.quorate.internal.lock.Holders;
import dev.quorate.lock.Candidacy;
import dev.quorate.lock.Locks;
import dev.quorate.lock.TimedLock;
import dev.quorate.message.Message;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The entities, services and locks of a cluster, for a program that is not a node. One instance
/// serves all threads of a process.
///
/// ```java
/// try (QuorateClient client = QuorateClient.builder("q1:7000", "q2:7000").connect()) {
///     long visits = client.entity("counter", "visits").ask(new Add(1));
/// }
/// ```
///
/// Calls are retried on other nodes until their deadline. They throw a [CallRejectedException] if
/// no attempt was applied, and an [dev.quorate.message.UnknownOutcomeException] if that is not
/// known; see [dev.quorate.message.CallFailure]. Futures complete on threads that may block.
public final class QuorateClient implements Locks, AutoCloseable {
    /// Long enough for several elections in group 0.
    private static final Duration CLAIM_DEADLINE = Duration.ofSeconds(25);

    /// The least time that a connected client gives the cluster to decide on a lock, as nodes do.
    private static final Duration TRY_DEADLINE = Duration.ofSeconds(2);

    private static final Duration FOREVER = Duration.ofDays(36_500);

    private final ClientCalls calls;
    private final ClientEvents events;
    private final Holders holders = new Holders();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /// A holder of a lock, a candidate or an announced instance.
    ///
    /// @param owner a node such as `n2`, or a user and its session such as `shop#17`
    public record Member(long token, String owner, String value) {}

    private QuorateClient(ClientCalls calls, ClientEvents events) {
        this.events = events;
        this.calls = calls;
    }

    /// Begins a client.
    ///
    /// @param addresses `host:port` of the Redis listeners of some nodes, or of a load balancer in
    ///   front of their plain ports
    public static Builder builder(String... addresses) {
        return new Builder(Stream.of(addresses).map(String::strip).distinct().toList());
    }

    /// The options of a client. Not thread-safe.
    public static final class Builder {
        private final List<String> addresses;
        private List<String> login = List.of();
        private @Nullable Supplier<SSLContext> tls;
        private @Nullable MessageCodec codec;
        private ObservationRegistry observations = ObservationRegistry.NOOP;
        private Duration deadline = Duration.ofSeconds(10);
        private Duration session = Duration.ofSeconds(15);

        private Builder(List<String> addresses) {
            if (addresses.isEmpty()) {
                throw new IllegalArgumentException("a client needs the address of a node");
            }
            addresses.forEach(ClientDriver::parse);
            this.addresses = addresses;
        }

        /// Uses TLS. A node's certificate must name the host of its address.
        public Builder tls(SSLContext context) {
            tls = context == null ? null : () -> context;
            return this;
        }

        /// Like [#tls], for certificates that are renewed: each new connection asks for its
        /// context.
        public Builder renewedTls(Supplier<SSLContext> contexts) {
            tls = contexts;
            return this;
        }

        /// Logs in as a user, who needs the category `@quorate`.
        public Builder user(String name, String password) {
            login = List.of(name, password);
            return this;
        }

        /// Another deadline for each call than 10 seconds; at most 4 minutes.
        ///
        /// The nodes keep the result of a write until the client acknowledges it.
        public Builder deadline(Duration limit) {
            deadline = limit;
            return this;
        }

        /// Another lifetime of the session than 15 seconds, from 5 to 300. The locks of a client
        /// that has crashed are free after that time.
        public Builder session(Duration lifetime) {
            if (lifetime.toMillis() < 5_000 || lifetime.toMillis() > 300_000) {
                throw new IllegalArgumentException(
                        "a session lasts 5 to 300 seconds, not " + lifetime);
            }
            session = lifetime;
            return this;
        }

        /// Another codec than [MessageCodec#json] without modules.
        public Builder codec(MessageCodec messages) {
            codec = messages;
            return this;
        }

        /// Reports messages, procedures and batches to Micrometer, and passes the context of their
        /// trace to the nodes.
        public Builder observations(ObservationRegistry registry) {
            observations = registry;
            return this;
        }

        /// Creates the client. Its first call opens the connections.
        public QuorateClient build() {
            MessageCodec own = codec;
            Supplier<MessageCodec> codecs = () -> own == null ? DefaultCodec.Standard.CODEC : own;
            ClientSettings settings = new ClientSettings(addresses, login, session.toMillis());
            ClientCalls.requireDeadline(deadline);
            ClientEvents events = new ClientEvents();
            return new QuorateClient(
                    new ClientCalls(
                            ClientDriver.start(settings, tls, events),
                            codecs,
                            deadline,
                            observations),
                    events);
        }

        /// Creates the client, and waits until a node has accepted it.
        ///
        /// @throws CallRejectedException if the login is refused, or no node replies
        public QuorateClient connect() {
            QuorateClient client = build();
            try {
                client.ping(deadline);
                return client;
            } catch (RuntimeException failure) {
                client.close();
                throw failure;
            }
        }
    }

    /// Waits until a node replies, and returns the id of its cluster.
    public String ping(Duration limit) {
        return calls.within(limit)
                .call(ClientCommand.of(ClientCommand.Kind.CONTROL, "Q.INFO"))
                .at(1)
                .text();
    }

    /// The counts since the start.
    public ClientStats stats() {
        return calls.driver()
                .get(core -> {
                    ClientCounters now = core.counters();
                    return new ClientStats(
                            now.replied,
                            now.rejected,
                            now.unknown,
                            now.retries,
                            now.lostClaims,
                            now.connections);
                });
    }

    /// One entity of a type that the nodes host.
    public ClientEntity entity(String type, String key) {
        return new ClientEntity(calls, type, key, null);
    }

    /// A service that the nodes host.
    ///
    /// @param answers the class of its answers
    public <A> ClientService<A> service(String name, Class<A> answers) {
        return new ClientService<>(calls, name, answers, /* idempotencyKey= */ null);
    }

    /// The changes of the cluster's keys or entities, as far as this client's user may read them.
    /// The cluster must archive them. Reading throws a [CallRejectedException] if it does not, or
    /// if no node can read the archive before the deadline.
    public ChangeFeed changes(FeedFilter filter) {
        return new ClientFeed(calls, filter);
    }

    /// Begins a batch of messages that are applied together.
    public ClientBatch batch() {
        return new ClientBatch(calls);
    }

    /// Runs the transaction or query that the nodes have registered for this message.
    public <R extends @Nullable Object> R call(Message<R> message) {
        return new ClientProcedures(calls, /* idempotencyKey= */ null).call(message);
    }

    /// Like [#call], without blocking.
    public <R extends @Nullable Object> CompletableFuture<R> callAsync(Message<R> message) {
        return new ClientProcedures(calls, /* idempotencyKey= */ null).callAsync(message);
    }

    /// Lets a procedure commit once for all its calls with the caller's own key, such as an HTTP
    /// `Idempotency-Key`. Later calls get the first result or refusal; with another message they
    /// fail with `KEY_REUSED`. With entities the result is kept for a day, also in backups; with
    /// services for half an hour.
    public ClientProcedures once(String idempotencyKey) {
        return new ClientProcedures(calls, OnceOption.of(ClientCalls.requireText(idempotencyKey)));
    }

    /// Like [#once(String)], for another time than a day.
    ///
    /// @param kept from a second to ten years. With services, a call is refused if that is more
    ///   than half an hour
    public ClientProcedures once(String idempotencyKey, Duration kept) {
        return new ClientProcedures(
                calls, OnceOption.of(ClientCalls.requireText(idempotencyKey), kept));
    }

    /// The settings that applications keep in the cluster.
    public RemoteSettings settings() {
        return new RemoteSettings(calls);
    }

    /// The next number of a sequence. Each number is given out once, and some are skipped.
    public long next(String sequence) {
        return take(sequence, 1);
    }

    /// Takes consecutive numbers of a sequence, and returns the first.
    public long take(String sequence, long count) {
        return calls.call(
                        ClientCommand.of(
                                ClientCommand.Kind.PLAIN,
                                "Q.NEXT",
                                ClientCalls.requireText(sequence),
                                count))
                .number();
    }

    /// Removes a sequence, if it exists, and frees its part of the quota. A later sequence of that
    /// name begins above its numbers.
    public void dropSequence(String sequence) {
        var _ =
                calls.call(
                        ClientCommand.of(
                                ClientCommand.Kind.REPEATABLE,
                                "Q.DROP",
                                ClientCalls.requireText(sequence)));
    }

    @Override
    public RemoteLock lock(String name) throws InterruptedException {
        return tryLock(name, FOREVER).orElseThrow();
    }

    @Override
    public Optional<RemoteLock> tryLock(String name, Duration limit) throws InterruptedException {
        return RemoteLock.claim(calls, holders, lockSpec(name, limit));
    }

    /// Like [#lock], without blocking. Cancel this future, or give it a timeout, to leave the
    /// queue. If all stages that depend on it have ended when the lock arrives, as after their
    /// timeout, the lock is released and this future is cancelled.
    public CompletableFuture<RemoteLock> lockAsync(String name) {
        return RemoteLock.claimAsync(
                calls, holders, lockSpec(name, FOREVER), Optional::orElseThrow);
    }

    /// Like [#tryLock], without blocking.
    public CompletableFuture<Optional<RemoteLock>> tryLockAsync(String name, Duration limit) {
        return RemoteLock.claimAsync(calls, holders, lockSpec(name, limit), lock -> lock);
    }

    private SessionClaim.Spec lockSpec(String name, Duration limit) {
        Duration wait = limit.compareTo(FOREVER) < 0 ? limit : FOREVER;
        Duration reply = wait.compareTo(CLAIM_DEADLINE) < 0 ? wait : CLAIM_DEADLINE;
        // the first call also opens the connection
        Duration least =
                calls.driver().get(ClientCore::hasConnected) ? TRY_DEADLINE : calls.deadline();
        return new SessionClaim.Spec(
                SessionClaim.Kind.LOCK,
                ClientCalls.requireText(name),
                "",
                wait.isNegative() ? 0 : wait.toNanos(),
                (reply.compareTo(least) > 0 ? reply : least).toNanos());
    }

    @Override
    public Optional<TimedLock> tryLockFor(String name, Duration time) {
        return RemoteTimedLock.take(calls, ClientCalls.requireText(name), time);
    }

    @Override
    public Candidacy campaign(String election, String value) {
        return enlist(SessionClaim.Kind.ELECTION, election, value);
    }

    /// Announces a running instance of a service, until the result is closed or lost. See also
    /// [#keepAnnounced].
    ///
    /// @param instance where to find it, such as its address
    public RemoteLock announce(String service, String instance) {
        return enlist(SessionClaim.Kind.SERVICE, service, instance);
    }

    /// Like [#announce], but the instance is announced again after each loss of the session. During
    /// an outage it returns after 25 seconds, and goes on trying.
    public KeptAnnouncement keepAnnounced(String service, String instance) {
        return KeptAnnouncement.start(
                calls, events, memberSpec(SessionClaim.Kind.SERVICE, service, instance));
    }

    private static SessionClaim.Spec memberSpec(SessionClaim.Kind kind, String name, String value) {
        return new SessionClaim.Spec(
                kind,
                ClientCalls.requireText(name),
                ClientCalls.requireText(value),
                0,
                CLAIM_DEADLINE.toNanos());
    }

    private RemoteLock enlist(SessionClaim.Kind kind, String name, String value) {
        try {
            return RemoteLock.claim(calls, holders, memberSpec(kind, name, value)).orElseThrow();
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new CallRejectedException(
                    "INTERRUPTED", "the thread was interrupted, and the claim is released");
        }
    }

    /// The leader of an election, as far as one node has seen.
    public Optional<Member> leader(String election) {
        return members(SessionClaim.Kind.ELECTION, election).stream().findFirst();
    }

    /// The announced instances of a service, the oldest first, as far as one node has seen.
    public List<Member> instances(String service) {
        return members(SessionClaim.Kind.SERVICE, service);
    }

    /// Follows the leader of an election. Waits for the first value within the deadline.
    public Followed<Optional<Member>> followLeader(
            String election, Consumer<Optional<Member>> listener) {
        return Followed.start(
                calls,
                "the leader of " + election,
                membersCommand(SessionClaim.Kind.ELECTION, election),
                all -> membersIn(all).stream().findFirst(),
                listener);
    }

    /// Follows the announced instances of a service, the oldest first. Waits for the first value
    /// within the deadline.
    public Followed<List<Member>> followInstances(String service, Consumer<List<Member>> listener) {
        return Followed.start(
                calls,
                "the instances of " + service,
                membersCommand(SessionClaim.Kind.SERVICE, service),
                QuorateClient::membersIn,
                listener);
    }

    /// Follows the state of the connection, and skips no change. From now on the client connects
    /// without a call, too.
    public Followed<ConnectionState> followConnection(Consumer<ConnectionState> listener) {
        Followed<ConnectionState> followed = new Followed<>("the connection", listener);
        calls.driver().run(core -> events.add(followed, core.followState()));
        return followed;
    }

    private List<Member> members(SessionClaim.Kind kind, String name) {
        return membersIn(
                calls.call(
                                new ClientCommand(
                                        ClientCommand.Kind.PLAIN,
                                        /* key= */ null,
                                        membersCommand(kind, name)))
                        .at(1));
    }

    private static List<String> membersCommand(SessionClaim.Kind kind, String name) {
        return List.of("Q.MEMBERS", kind.name(), ClientCalls.requireText(name));
    }

    private static List<Member> membersIn(RespValue all) {
        return all.items().stream()
                .map(one -> new Member(one.at(0).number(), one.at(1).text(), one.at(2).text()))
                .toList();
    }

    @Override
    public boolean isOpen() {
        return !isClosed.get();
    }

    /// Reports all locks and candidacies as lost, and waits up to 10 seconds until other threads
    /// have closed them; the tasks of [#whileLeader] are interrupted. Calls still work meanwhile.
    /// Then it ends all calls and watches, releases the locks, and closes the connections, within
    /// two seconds. If a holder has not stopped, the locks expire with the session instead.
    ///
    /// A second call waits for the first, unless that waits for the caller: a holder or a callback.
    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) {
            if (!holders.isOwner(Thread.currentThread()) && !ClientDriver.isInCallback()) {
                closed.join();
            }
            return;
        }
        try {
            calls.driver().close(holders.stop(Holders.GRACE)).join();
            events.close();
        } finally {
            closed.complete(null);
        }
    }
}
