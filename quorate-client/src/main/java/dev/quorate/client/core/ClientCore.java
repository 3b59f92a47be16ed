package dev.quorate.client.core;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The state machine of a client. A [#step] runs one input, which is a call of the other public
/// methods of this package. Effects go to the [ClientNetwork] and to the listeners of calls, which
/// must neither block nor step the core. Not thread-safe.
public final class ClientCore {
    /// The longest deadline of a call: a node accepts an expiry at most five minutes ahead.
    public static final Duration DEADLINE_MAX = Duration.ofMinutes(4);

    static final CallEnd.NotApplied CLOSED =
            new CallEnd.NotApplied("CLOSED", "the client is closed");

    /// The wall clock can end a session, and no timer notices that.
    private static final long IDLE_NANOS_MAX = ClientTime.SECOND_NANOS / 2;

    private static final long CLOSE_NANOS = 2 * ClientTime.SECOND_NANOS;

    final ClientTimers timers;
    final NodeConnections connections;
    final RandomGenerator random;
    final ClientCounters counters = new ClientCounters();
    private final ClientSettings settings;
    private final String clientId;
    private final Set<RetriedCall> calls = new LinkedHashSet<>();
    private @Nullable HolderSession session;
    private long lastSequence;
    private boolean isClosed;

    /// Creates a client that has no connection yet.
    ///
    /// @param random must differ between clients, because it gives their ids
    public ClientCore(
            ClientSettings settings,
            ClientNetwork network,
            RandomGenerator random,
            ClientTime now) {
        this.settings = settings;
        this.random = random;
        timers = new ClientTimers(now);
        connections = new NodeConnections(settings, network, timers, random);
        clientId = new UUID(random.nextLong(), random.nextLong()).toString();
    }

    /// Runs an input, and what is due.
    ///
    /// @return the time after which it needs the next step, also without an input
    public long step(ClientTime now, Runnable input) {
        timers.set(now);
        if (session != null) {
            session.expire();
        }
        input.run();
        timers.runDue();
        return timers.untilNextNanos(IDLE_NANOS_MAX);
    }

    /// Bytes have arrived.
    public void received(long connection, byte[] bytes, int length) {
        connections.received(connection, bytes, length);
    }

    /// A connection has ended, or could not be opened.
    ///
    /// @param isFinal whether another try would fail, too, as after an untrusted certificate
    public void disconnected(long connection, String cause, boolean isFinal) {
        connections.disconnected(connection, cause, isFinal);
    }

    /// Starts a call.
    public RetriedCall call(ClientCommand command, long limitNanos, Consumer<CallEnd> listener) {
        return call(command, limitNanos, "", listener);
    }

    RetriedCall call(
            ClientCommand command, long limitNanos, String avoided, Consumer<CallEnd> listener) {
        RetriedCall call = new RetriedCall(this, command, limitNanos, avoided, listener);
        calls.add(call);
        if (isClosed) {
            call.cancel();
            timers.after(0, () -> listener.accept(CLOSED));
        }
        return call;
    }

    void ended(RetriedCall call) {
        calls.remove(call);
    }

    /// Starts a claim, and a session if there is none.
    public SessionClaim claim(SessionClaim.Spec spec, SessionClaim.Listener listener) {
        SessionClaim claim = new SessionClaim(this, spec, listener);
        claim.start();
        return claim;
    }

    /// Starts to watch a key after a position.
    public ChangeStream watch(
            String type, String key, String position, ChangeStream.Listener listener) {
        ChangeStream stream = new ChangeStream(this, type, key, position, listener);
        stream.poll();
        return stream;
    }

    HolderSession session() {
        if (session == null || session.hasEnded()) {
            session = new HolderSession(this, settings.sessionMillis());
        }
        return session;
    }

    /// A text that no other call of any client has.
    public String newId() {
        return clientId + "-" + ++lastSequence;
    }

    /// The counts at this step.
    public ClientCounters counters() {
        counters.connections = connections.count();
        return counters;
    }

    boolean isClosed() {
        return isClosed;
    }

    /// Ends all calls and claims, and then the session and the connections.
    ///
    /// @param done runs after two seconds at most
    public void close(Runnable done) {
        HolderSession last = session;
        List<RetriedCall> open = List.copyOf(calls);
        Runnable disconnect =
                () -> {
                    connections.close();
                    done.run();
                };
        if (last != null && last.isOpen()) {
            // it is sent after this input, which reports all claims as lost
            ClientCommand command =
                    ClientCommand.of(ClientCommand.Kind.SESSION, "Q.SESSION", "CLOSE", last.id());
            call(command, CLOSE_NANOS, end -> disconnect.run());
        } else {
            timers.after(0, disconnect);
        }
        isClosed = true;
        if (last != null) {
            last.end();
        }
        open.forEach(call -> call.giveUp(CLOSED.code(), CLOSED.sentence()));
    }
}
