package dev.quorate.internal.listener.client;

import dev.quorate.api.ReadLevel;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Settings of the Redis listeners: addresses, limits and timeouts. Immutable.
public final class ListenerOptions {
    /// Divisor of the heap size: the default limit for requests and answers of all clients is a
    /// quarter.
    private static final int HEAP_PART = 4;

    private static final long READ_ONLY_MICROS = 10_000_000;

    private final List<Listener> listeners;
    private String announced = "";
    private int connectionsMax = 10_000;
    private int requestBytesMax = Limits.REQUEST_BYTES_MAX;
    private int valueBytesMax = Limits.VALUE_BYTES_MAX;
    private int inFlightMax = 256;
    private Duration idle = Duration.ZERO;
    private Duration deadline = Duration.ofSeconds(5);
    private Duration retryTime = Duration.ofMillis(1_200);
    private Duration stall = Duration.ofSeconds(5);
    private long clientBytesMax =
            Math.max(
                    2L * Limits.SMALL_ANSWER_BYTES_MAX,
                    Runtime.getRuntime().maxMemory() / HEAP_PART);
    private int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 16);
    private CommandOrder order = CommandOrder.CONNECTION;
    private Bytes password = Bytes.EMPTY;
    private boolean isProtected = true;
    private Duration slowThreshold = Duration.ofMillis(100);
    private int slowLogLength = 128;
    private @Nullable TlsFiles tls;
    private UserStore users = UserStore.inMemory();
    private SettingStore settings = SettingStore.inMemory();
    private String sentinelName = "";
    private @Nullable CommandTracer tracer;
    private ReadLevel reads = ReadLevel.LINEARIZABLE;
    private ReadLevel readOnly = new ReadLevel.Bounded(READ_ONLY_MICROS);

    /// An address to listen on.
    ///
    /// @param port `0` for any free one
    public record Listener(ListenerRole role, String host, int port) {
        public Listener {
            check(port >= 0 && port <= 0xffff, "port", port);
        }
    }

    private ListenerOptions(List<Listener> listeners) {
        this.listeners = List.copyOf(listeners);
    }

    /// Default settings, with a listener for cluster clients.
    ///
    /// @param host address to listen on
    /// @param port `0` for any free one
    public static ListenerOptions at(String host, int port) {
        return of(new Listener(ListenerRole.CLUSTER, host, port));
    }

    /// Default settings, with these listeners.
    public static ListenerOptions of(Listener... listeners) {
        return new ListenerOptions(List.of(listeners));
    }

    /// Copy with another address to which clients are redirected.
    ///
    /// @param address `host:port`; empty for the listening address
    public ListenerOptions withAnnounced(String address) {
        return with(copy -> copy.announced = address);
    }

    /// Copy with another limit of simultaneous clients; further ones are refused.
    public ListenerOptions withConnectionsMax(int max) {
        check(max > 0, "connectionsMax", max);
        return with(copy -> copy.connectionsMax = max);
    }

    /// Copy with other size limits, in bytes.
    ///
    /// @param request largest total size of one request's arguments
    /// @param value largest value
    public ListenerOptions withBytesMax(int request, int value) {
        check(request > 0 && request <= Limits.REQUEST_BYTES_MAX, "requestBytesMax", request);
        check(value > 0 && value <= request, "valueBytesMax", value);
        return with(copy -> {
            copy.requestBytesMax = request;
            copy.valueBytesMax = value;
        });
    }

    /// Copy with another limit of requests in flight per connection; further ones stay in the
    /// socket.
    public ListenerOptions withInFlightMax(int max) {
        check(max > 0, "inFlightMax", max);
        return with(copy -> copy.inFlightMax = max);
    }

    /// Copy with another limit of the memory for requests and answers of all clients, in bytes.
    /// Above it the server stops reading from clients until memory is free.
    public ListenerOptions withClientBytesMax(long bytes) {
        check(bytes > 0, "clientBytesMax", bytes);
        return with(copy -> copy.clientBytesMax = bytes);
    }

    /// Copy with another stall timeout: a client that neither reads nor sends for so long is
    /// disconnected, if other clients wait for the memory that it holds.
    public ListenerOptions withStall(Duration time) {
        check(time.toMillis() > 0, "stall", time.toMillis());
        return with(copy -> copy.stall = time);
    }

    /// Copy with another retry time: for so long the node retries a command itself before it
    /// answers `CLUSTERDOWN` or `TRYAGAIN`, because few clients retry after these errors. Zero
    /// disables retries.
    public ListenerOptions withRetryTime(Duration time) {
        check(!time.isNegative(), "retryTime", time.toMillis());
        return with(copy -> copy.retryTime = time);
    }

    /// Copy with another slow log.
    ///
    /// @param threshold shortest duration of a slow command
    /// @param length number of slow commands that are kept, up to 10,000
    public ListenerOptions withSlowLog(Duration threshold, int length) {
        check(!threshold.isNegative(), "slowThreshold", threshold.toMillis());
        check(length >= 0 && length <= SlowLog.LENGTH_MAX, "slowLogLength", length);
        return with(copy -> {
            copy.slowThreshold = threshold;
            copy.slowLogLength = length;
        });
    }

    /// Copy with another order of pipelined commands on the plain port.
    public ListenerOptions withOrder(CommandOrder wanted) {
        return with(copy -> copy.order = wanted);
    }

    /// Copy whose user `default` needs a password, until `ACL SETUSER` replaces it.
    public ListenerOptions withPassword(Bytes secret) {
        return with(copy -> copy.password = secret);
    }

    /// Copy that serves other hosts even while the user `default` needs no password.
    public ListenerOptions withoutProtectedMode() {
        return with(copy -> copy.isProtected = false);
    }

    /// Copy with another number of event loops.
    public ListenerOptions withThreads(int count) {
        check(count > 0, "threads", count);
        return with(copy -> copy.threads = count);
    }

    /// Copy with other timeouts.
    ///
    /// @param newIdle time after which an idle client is disconnected; zero for never
    /// @param newDeadline longest time that a request may take
    public ListenerOptions withTimes(Duration newIdle, Duration newDeadline) {
        check(!newIdle.isNegative(), "idle", newIdle.toMillis());
        check(newDeadline.isPositive(), "deadline", newDeadline.toMillis());
        return with(copy -> {
            copy.idle = newIdle;
            copy.deadline = newDeadline;
        });
    }

    /// Copy with another read level for leaders: `LINEARIZABLE` or `LEASE`.
    public ListenerOptions withReads(ReadLevel level) {
        return with(copy -> copy.reads = level);
    }

    /// Copy with another read level for clients that have sent `READONLY`.
    public ListenerOptions withReadOnly(ReadLevel level) {
        return with(copy -> copy.readOnly = level);
    }

    /// Copy whose listeners accept only TLS connections.
    public ListenerOptions withTls(TlsFiles files) {
        return with(copy -> copy.tls = files);
    }

    /// Copy that keeps its users elsewhere. By default each server has its own, until it ends.
    public ListenerOptions withUsers(UserStore store) {
        return with(copy -> copy.users = store);
    }

    /// Copy that keeps `notify-keyspace-events` elsewhere. By default each server has its own.
    public ListenerOptions withSettings(SettingStore store) {
        return with(copy -> copy.settings = store);
    }

    /// Copy with the name of the master for Sentinel clients; empty for `mymaster`.
    public ListenerOptions withSentinelName(String name) {
        return with(copy -> copy.sentinelName = name);
    }

    /// Copy whose server reports the times of sampled commands.
    public ListenerOptions withTracer(CommandTracer receiver) {
        return with(copy -> copy.tracer = receiver);
    }

    public List<Listener> listeners() {
        return listeners;
    }

    public String announced() {
        return announced;
    }

    public int connectionsMax() {
        return connectionsMax;
    }

    public int requestBytesMax() {
        return requestBytesMax;
    }

    public int valueBytesMax() {
        return valueBytesMax;
    }

    /// Longest value while large requests are not available, and in a small reply.
    public int smallValueBytesMax() {
        return valueBytesMax > Limits.SMALL_REQUEST_BYTES_MAX
                ? Limits.SMALL_VALUE_BYTES_MAX
                : valueBytesMax;
    }

    public int inFlightMax() {
        return inFlightMax;
    }

    public Duration idle() {
        return idle;
    }

    public Duration deadline() {
        return deadline;
    }

    public Duration retryTime() {
        return retryTime;
    }

    public Duration stall() {
        return stall;
    }

    public long clientBytesMax() {
        return clientBytesMax;
    }

    public Duration slowThreshold() {
        return slowThreshold;
    }

    public int slowLogLength() {
        return slowLogLength;
    }

    public CommandOrder order() {
        return order;
    }

    /// The first password of the user `default`; empty for none.
    public Bytes password() {
        return password;
    }

    /// Whether other hosts are refused while the user `default` needs no password. A client
    /// certificate is a credential, too.
    public boolean refusesOtherHosts() {
        return isProtected && (tls == null || !tls.needsClientCertificates());
    }

    public int threads() {
        return threads;
    }

    /// Certificate and key; null for plain TCP.
    public @Nullable TlsFiles tls() {
        return tls;
    }

    /// Receives the times of commands; null for none.
    public @Nullable CommandTracer tracer() {
        return tracer;
    }

    public UserStore users() {
        return users;
    }

    public SettingStore settings() {
        return settings;
    }

    public String sentinelName() {
        return sentinelName;
    }

    /// Read level for leaders.
    public ReadLevel reads() {
        return reads;
    }

    public ReadLevel readOnly() {
        return readOnly;
    }

    /// Returns a changed copy.
    private ListenerOptions with(Consumer<ListenerOptions> change) {
        ListenerOptions copy = new ListenerOptions(listeners);
        copy.announced = announced;
        copy.connectionsMax = connectionsMax;
        copy.requestBytesMax = requestBytesMax;
        copy.valueBytesMax = valueBytesMax;
        copy.inFlightMax = inFlightMax;
        copy.idle = idle;
        copy.deadline = deadline;
        copy.retryTime = retryTime;
        copy.stall = stall;
        copy.clientBytesMax = clientBytesMax;
        copy.threads = threads;
        copy.order = order;
        copy.password = password;
        copy.isProtected = isProtected;
        copy.slowThreshold = slowThreshold;
        copy.slowLogLength = slowLogLength;
        copy.reads = reads;
        copy.readOnly = readOnly;
        copy.users = users;
        copy.settings = settings;
        copy.sentinelName = sentinelName;
        copy.tls = tls;
        copy.tracer = tracer;
        change.accept(copy);
        return copy;
    }

    private static void check(boolean holds, String name, long value) {
        if (!holds) {
            throw new IllegalArgumentException(name + " is out of range: " + value);
        }
    }
}
