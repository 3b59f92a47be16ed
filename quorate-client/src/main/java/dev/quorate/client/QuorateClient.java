package dev.quorate.client;

import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.FeedFilter;
import dev.quorate.client.core.ClientCommand;
import dev.quorate.client.core.ClientCore;
import dev.quorate.client.core.ClientCounters;
import dev.quorate.client.core.ClientSettings;
import dev.quorate.client.core.SessionClaim;
import dev.quorate.client.resp.RespValue;
import dev.quorate.client.socket.ClientDriver;
import dev.quorate.lock.Candidacy;
import dev.quorate.lock.Locks;
import dev.quorate.lock.TimedLock;
import dev.quorate.message.Message;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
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
/// known. Futures complete on threads that may block.
public final class QuorateClient implements Locks, AutoCloseable {
    /// Long enough for several elections in group 0.
    private static final Duration CLAIM_DEADLINE = Duration.ofSeconds(25);

    private static final Duration FOREVER = Duration.ofDays(36_500);

    private final ClientCalls calls;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /// A holder of a lock, a candidate or an announced instance.
    ///
    /// @param owner a node such as `n2`, or a user and its session such as `shop#17`
    public record Member(long token, String owner, String value) {}

    private QuorateClient(ClientCalls calls) {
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
        private @Nullable SSLContext tls;
        private @Nullable MessageCodec codec;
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
            tls = context;
            return this;
        }

        /// Logs in as a user, who needs the category `@quorate`.
        public Builder user(String name, String password) {
            login = List.of(name, password);
            return this;
        }

        /// Another deadline for each call than 10 seconds; at most 4 minutes.
        ///
        /// The nodes keep the result of a write until 5 seconds after its deadline, in 256 bytes
        /// plus its size.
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

        /// Another codec than that of Jackson 2.
        ///
        /// The default one cannot write records as the keys of a map.
        public Builder codec(MessageCodec messages) {
            codec = messages;
            return this;
        }

        /// Creates the client. Its first call opens the connections.
        public QuorateClient build() {
            MessageCodec own = codec;
            Supplier<MessageCodec> codecs = own == null ? QuorateClient::jackson : () -> own;
            ClientSettings settings = new ClientSettings(addresses, login, session.toMillis());
            ClientCalls.requireDeadline(deadline);
            return new QuorateClient(
                    new ClientCalls(ClientDriver.start(settings, tls), codecs, deadline));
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

    private static final class DefaultCodec {
        static final MessageCodec INSTANCE = new JacksonMessages();

        private DefaultCodec() {}
    }

    private static MessageCodec jackson() {
        try {
            return DefaultCodec.INSTANCE;
        } catch (LinkageError missing) {
            throw new IllegalStateException(
                    "messages need JSON: add com.fasterxml.jackson.core:jackson-databind to the"
                            + " dependencies, or give the builder a codec",
                    missing);
        }
    }

    /// Waits until a node replies, and returns the id of its cluster.
    public String ping(Duration limit) {
        return calls.within(limit)
                .call(ClientCommand.of(ClientCommand.Kind.PLAIN, "Q.INFO"))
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
        return new ClientService<>(calls, name, answers);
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
        Type reply = NamedJson.replyTypeOf(message.getClass());
        return calls.decode(calls.call(commandOf(message)), reply);
    }

    /// Like [#call], without blocking.
    public <R extends @Nullable Object> CompletableFuture<R> callAsync(Message<R> message) {
        Type reply = NamedJson.replyTypeOf(message.getClass());
        return calls.<R>callAsync(() -> commandOf(message), json -> calls.<R>decode(json, reply));
    }

    private ClientCommand commandOf(Message<?> message) {
        String[] encoded = calls.encode(message);
        // the node decides what the procedure is, so a message that says Read gets an id, too
        return ClientCommand.of(ClientCommand.Kind.WRITE, "Q.CALL", encoded[0], encoded[1]);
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

    @Override
    public RemoteLock lock(String name) throws InterruptedException {
        return tryLock(name, FOREVER).orElseThrow();
    }

    @Override
    public Optional<RemoteLock> tryLock(String name, Duration limit) throws InterruptedException {
        return RemoteLock.claim(calls, lockSpec(name, limit));
    }

    /// Like [#lock], without blocking. Cancel the future to leave the queue.
    public CompletableFuture<RemoteLock> lockAsync(String name) {
        return RemoteLock.claimAsync(calls, lockSpec(name, FOREVER), Optional::orElseThrow);
    }

    /// Like [#tryLock], without blocking.
    public CompletableFuture<Optional<RemoteLock>> tryLockAsync(String name, Duration limit) {
        return RemoteLock.claimAsync(calls, lockSpec(name, limit), lock -> lock);
    }

    private SessionClaim.Spec lockSpec(String name, Duration limit) {
        Duration wait = limit.compareTo(FOREVER) < 0 ? limit : FOREVER;
        Duration reply = wait.compareTo(CLAIM_DEADLINE) < 0 ? wait : CLAIM_DEADLINE;
        return new SessionClaim.Spec(
                SessionClaim.Kind.LOCK,
                ClientCalls.requireText(name),
                "",
                wait.isNegative() ? 0 : wait.toNanos(),
                (reply.compareTo(calls.deadline()) > 0 ? reply : calls.deadline()).toNanos());
    }

    @Override
    public Optional<TimedLock> tryLockFor(String name, Duration time) {
        String holder = calls.driver().get(ClientCore::newId);
        RespValue token =
                calls.call(
                        ClientCommand.of(
                                ClientCommand.Kind.REPEATABLE,
                                "Q.HOLD",
                                ClientCalls.requireText(name),
                                holder,
                                time.toMillis()));
        return token instanceof RespValue.Nil
                ? Optional.empty()
                : Optional.of(
                        new HeldForTime(calls, name, holder, token.number(), new AtomicLong()));
    }

    private record HeldForTime(
            ClientCalls calls, String name, String holder, long token, AtomicLong lastNumber)
            implements TimedLock {
        @Override
        public boolean keepFor(Duration time) {
            long number = lastNumber.incrementAndGet();
            return calls.call(
                                    ClientCommand.of(
                                            ClientCommand.Kind.REPEATABLE,
                                            "Q.KEEP",
                                            name,
                                            holder,
                                            number,
                                            time.toMillis()))
                            .number()
                    == 1;
        }

        @Override
        public String toString() {
            return "timed lock " + name;
        }
    }

    @Override
    public Candidacy campaign(String election, String value) {
        return enlist(SessionClaim.Kind.ELECTION, election, value);
    }

    /// Announces a running instance of a service, until the result is closed or lost.
    ///
    /// @param instance where to find it, such as its address
    public RemoteLock announce(String service, String instance) {
        return enlist(SessionClaim.Kind.SERVICE, service, instance);
    }

    private RemoteLock enlist(SessionClaim.Kind kind, String name, String value) {
        try {
            return RemoteLock.claim(
                            calls,
                            new SessionClaim.Spec(
                                    kind,
                                    ClientCalls.requireText(name),
                                    ClientCalls.requireText(value),
                                    0,
                                    CLAIM_DEADLINE.toNanos()))
                    .orElseThrow();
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

    private List<Member> members(SessionClaim.Kind kind, String name) {
        return calls
                .call(
                        ClientCommand.of(
                                ClientCommand.Kind.PLAIN,
                                "Q.MEMBERS",
                                kind,
                                ClientCalls.requireText(name)))
                .at(1)
                .items()
                .stream()
                .map(one -> new Member(one.at(0).number(), one.at(1).text(), one.at(2).text()))
                .toList();
    }

    @Override
    public boolean isOpen() {
        return !isClosed.get();
    }

    /// Ends all calls and watches, releases all locks, and closes the connections. It waits for the
    /// cluster for two seconds at most.
    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            calls.driver().close().join();
        }
    }
}
