package dev.quorate.internal.client.core;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
    final WriteSeries series = new WriteSeries(this);
    final KeyWindows windows = new KeyWindows();
    final ProcedureRoutes routes = new ProcedureRoutes();
    final ClientObserver observer;
    final ClientCounters counters = new ClientCounters();

    /// The polls that wait for the end of a backoff.
    final Set<PollRetries> paused = new LinkedHashSet<>();

    private final ClientSettings settings;
    private final String clientId;
    private final Set<RetriedCall> calls = new LinkedHashSet<>();

    /// Releases, which the end of the client waits for.
    private final Set<RetriedCall> lasting = new LinkedHashSet<>();

    private ClientObserver.State state = ClientObserver.State.SUSPENDED;
    private @Nullable Runnable whenSettled;
    private @Nullable ClientLockSession session;
    private long lastSequence;
    private boolean isClosed;

    /// Creates a client that has no connection yet.
    ///
    /// @param random must differ between clients, because it gives their ids
    public ClientCore(
            ClientSettings settings,
            ClientNetwork network,
            RandomGenerator random,
            ClientTime now,
            ClientObserver observer) {
        this.observer = observer;
        this.settings = settings;
        this.random = random;
        timers = new ClientTimers(now);
        connections = new NodeConnections(settings, network, timers, random, observer, this::moved);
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
        if (whenSettled != null && lasting.isEmpty() && !series.isBusy()) {
            disconnect();
        }
        if (!isClosed) {
            boolean isServed =
                    connections.isConnected() && (session == null || !session.isOverdue());
            // a loss is the state until the cluster serves the client again
            changeState(
                    isServed
                            ? ClientObserver.State.CONNECTED
                            : state == ClientObserver.State.LOST
                                    ? state
                                    : ClientObserver.State.SUSPENDED);
        }
        return timers.untilNextNanos(IDLE_NANOS_MAX);
    }

    /// Sessions and the results of writes stay behind in the former cluster (rule C14).
    private void moved() {
        List<RetriedCall> earlier = List.copyOf(calls);
        if (session != null && session.isOpen()) {
            session.end();
        }
        earlier.forEach(RetriedCall::clusterChanged);
    }

    private void changeState(ClientObserver.State next) {
        if (state != next) {
            state = next;
            observer.stateChanged(next);
        }
    }

    void sessionLost(long id, List<String> claims) {
        if (!isClosed) {
            observer.sessionLost(id, claims);
            changeState(ClientObserver.State.LOST);
        }
    }

    /// The last reported state. From now on the client connects without a call, too.
    public ClientObserver.State followState() {
        connections.staysConnected = !isClosed;
        connections.planCheck();
        return state;
    }

    boolean wasLost() {
        return state == ClientObserver.State.LOST;
    }

    /// Whether some node has ever accepted the client.
    public boolean hasConnected() {
        return connections.map.isKnown();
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

    /// Starts a call that [#close] lets finish.
    RetriedCall callToTheEnd(ClientCommand command, long limitNanos, Consumer<CallEnd> listener) {
        RetriedCall call = call(command, limitNanos, listener);
        if (calls.contains(call)) {
            lasting.add(call);
        }
        return call;
    }

    void ended(RetriedCall call) {
        calls.remove(call);
        lasting.remove(call);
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

    /// Starts to follow the reply of `Q.MEMBERS` or `Q.SETTINGS`.
    public VersionPoll follow(
            List<String> command, long firstLimitNanos, VersionPoll.Listener listener) {
        VersionPoll poll = new VersionPoll(this, command, listener);
        poll.begin(firstLimitNanos);
        return poll;
    }

    /// Announces an instance, and again after each loss.
    public KeptClaim keep(SessionClaim.Spec spec, KeptClaim.Listener listener) {
        KeptClaim kept = new KeptClaim(this, spec, listener);
        kept.claim();
        return kept;
    }

    /// Creates a holder of a timed lock that has sent nothing yet.
    public TimedHolder timedHolder(String name) {
        return new TimedHolder(this, name);
    }

    /// Starts to change a setting.
    ///
    /// @param before null for any value
    /// @param listener gets the reply 1 if it was changed, and 0 if it had another value
    public SettingChange changeSetting(
            String name,
            @Nullable String before,
            String after,
            long limitNanos,
            Consumer<CallEnd> listener) {
        SettingChange change = new SettingChange(this, name, before, after, limitNanos, listener);
        change.read();
        return change;
    }

    ClientLockSession session() {
        if (session == null || session.hasEnded()) {
            session = new ClientLockSession(this, settings.sessionMillis());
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
    /// @param releases false to let the session expire, because a holder still works (rule C10)
    /// @param done runs after two seconds at most
    public void close(boolean releases, Runnable done) {
        ClientLockSession last = session;
        // a request for a timed lock that ends in doubt begins its release
        giveUp(call -> call.isTimedRequest);
        if (last != null && last.isOpen() && releases) {
            // it is sent after this input, which reports all claims as lost
            callToTheEnd(
                                    ClientCommand.of(
                                            ClientCommand.Kind.SESSION,
                                            "Q.SESSION",
                                            "CLOSE",
                                            last.id()),
                                    CLOSE_NANOS,
                                    _ -> {})
                            .isTiedToCluster =
                    true;
        }
        isClosed = true;
        if (last != null) {
            last.end();
        }
        giveUp(call -> !lasting.contains(call));
        List.copyOf(paused).forEach(PollRetries::resume);
        series.flushAcks();
        whenSettled = done;
        timers.after(CLOSE_NANOS, this::disconnect);
    }

    private void giveUp(Predicate<RetriedCall> selected) {
        calls.stream()
                .filter(selected)
                .toList()
                .forEach(call -> call.giveUp(CLOSED.code(), CLOSED.sentence()));
    }

    private void disconnect() {
        Runnable done = whenSettled;
        if (done != null) {
            whenSettled = null;
            giveUp(_ -> true);
            connections.close();
            done.run();
        }
    }
}
