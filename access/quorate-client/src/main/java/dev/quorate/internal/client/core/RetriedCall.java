package dev.quorate.internal.client.core;

import dev.quorate.internal.client.resp.RespValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends a command to one node after another, until it has a result or its deadline has passed.
///
/// A handler fails for good at its attempt's `TIMEOUT`, and a transaction's body loses its work. So
/// attempts that run one get all the time that is left, and are hedged: one that exceeds the limit
/// stays in flight, while the next one goes to another node with the same id.
public final class RetriedCall {
    private static final long MILLI = ClientTime.MILLI_NANOS;
    private static final long PAUSE_NANOS_MAX = 500 * MILLI;

    /// A node that is cut off must leave time for another one. The limit doubles when it is used
    /// up, because the command itself may be slow.
    private static final long FIRST_LIMIT_NANOS = 2_000 * MILLI;

    private static final long LIMIT_NANOS_MAX = 60_000 * MILLI;

    /// How long after the deadline a write may still be applied; covers the error of log time.
    private static final long GRACE_MICROS = 5_000_000;

    /// How long a request for a timed lock may take to reach a node. With the time that a node has
    /// to log it, that is less than the minute for which its release is recorded (rule C9).
    private static final long TIMED_REQUEST_MICROS = 15_000_000;

    /// Part of a node's refusal of an expiry that is minutes from its own time. That node, or the
    /// one that gave this client the log time, has started with a wrong clock and not compared it
    /// yet.
    private static final String WRONG_EXPIRY = "the expiry of the id";

    private static final List<String> RESULTS =
            List.of("REFUSED", "FAILED", "ENDED", "RELEASED", "COMPACTED");
    static final List<String> RETRIED =
            List.of("TRYAGAIN", "UNKNOWN", "LOADING", "BUSY", "CLUSTERDOWN");

    private final ClientCore core;
    private final ClientCommand command;
    private final Consumer<CallEnd> listener;
    private final long number;
    private final long untilNanos;
    private final Runnable resume = this::send;
    private final Runnable start = this::start;

    private final ClientTimers.Timer deadline;
    private final List<NodeConnection> inFlight = new ArrayList<>(1);
    private KeyWindows.@Nullable Window window;
    private ClientTimers.Timer pause = ClientTimers.Timer.NONE;
    private List<String> identity = List.of();
    private WriteSeries.@Nullable SequenceNumber sequenceNumber;
    private long limitNanos = FIRST_LIMIT_NANOS;
    private String avoided;
    private String address = "";
    private int failures;
    private boolean hasTurn;
    private boolean hasEnded;

    /// Whether it asks for a timed lock, so that each attempt has an expiry of its own.
    boolean isTimedRequest;

    /// Whether its words have a number that means something else in another cluster.
    boolean isTiedToCluster;

    private @Nullable String lastFailure;

    /// The first attempt without a certain outcome: from then on, only a result is certain.
    private @Nullable String doubt;

    RetriedCall(
            ClientCore core,
            ClientCommand command,
            long limitNanos,
            String avoided,
            Consumer<CallEnd> listener) {
        this.core = core;
        this.command = command;
        this.listener = listener;
        this.avoided = avoided;
        number = core.connections.waiting.nextNumber();
        untilNanos = core.timers.nanos() + limitNanos;
        deadline =
                core.timers.deadlineAfter(
                        limitNanos, () -> giveUp("TRYAGAIN", "the deadline has passed"));
        window = core.windows.of(command);
        if (window == null) {
            start();
        } else {
            window.enter(start);
        }
    }

    private void start() {
        hasTurn = true;
        pause = core.timers.after(0, resume);
    }

    /// The address of the last attempt; empty before the first.
    String address() {
        return address;
    }

    /// Whether some attempt may have been applied without a reply.
    boolean hadDoubt() {
        return doubt != null;
    }

    private void send() {
        if (hasEnded || leftNanos() < 0) {
            return; // its deadline is about to end it
        }
        NodeConnections connections = core.connections;
        NodeConnection connection = connections.choose(core.routes.routed(command), avoided);
        if (connection != null
                && inFlight.stream().anyMatch(one -> one.address.equals(connection.address))) {
            avoided = connection.address;
            if (connections.map.addresses().size() == 1) {
                // a further failure replaces the connection, which a load balancer may then lead
                // elsewhere
                planHedge(connection);
            } else if (leftNanos() > 2 * PAUSE_NANOS_MAX) {
                plan(PAUSE_NANOS_MAX, resume);
            }
            return;
        }
        if (connection != null && identify(connection)) {
            inFlight.add(connection);
            planHedge(connection);
            boolean yields =
                    address.isEmpty() && connection.hasProtocol3 && command.isTransaction();
            core.counters.retries += address.isEmpty() ? 0 : 1;
            address = connection.address;
            Sent attempt = new Sent(connection);
            List<String> words = words(attempt.asksForKey, yields);
            if (connection.hasProtocol3 && !command.trace().isEmpty()) {
                words.addAll(List.of("TRACE", command.trace()));
            }
            connection.send(words, core.timers.nanos(), attempt);
            return;
        }
        RespValue.Failure refusal = connections.refusal();
        if (refusal == null) {
            connections.await(command, number, resume);
        } else {
            fail(new CallEnd.NotApplied(refusal.code(), refusal.message(), /* isOfLogin= */ true));
        }
    }

    private void planHedge(NodeConnection connection) {
        if (command.runsHandler() && leftNanos() - limitNanos > PAUSE_NANOS_MAX) {
            plan(limitNanos, () -> hedge(connection));
        }
    }

    private void hedge(NodeConnection slow) {
        core.connections.served(slow, /* asksForRetry= */ true);
        avoided = slow.address;
        limitNanos = Math.min(2 * limitNanos, LIMIT_NANOS_MAX);
        send();
    }

    /// The first attempt has yielded, and the next one waits for its turn (rule G1).
    private void waitBehind(String backlog) {
        if (hasEnded || doubt != null || !inFlight.isEmpty() || limitNanos > FIRST_LIMIT_NANOS) {
            return; // a hedge has taken over
        }
        forgetIdentity();
        core.timers.cancel(pause);
        if (window != null) {
            window.leave(start);
        }
        hasTurn = false;
        window = core.windows.ofBacklog(command, backlog);
        window.enter(start);
    }

    /// Replaces the plan for the next attempt.
    private void plan(long delayNanos, Runnable next) {
        core.timers.cancel(pause);
        core.connections.waiting.remove(WaitingCalls.Room.of(command), number);
        pause = core.timers.after(delayNanos, next);
    }

    /// Fixes the id and the expiry of a write before its first attempt (rule C1).
    ///
    /// @return false while log time is not known
    private boolean identify(NodeConnection connection) {
        ClusterMap map = core.connections.map;
        boolean lacksId = command.isWrite() && identity.isEmpty();
        if ((lacksId || isTimedRequest) && !map.hasLogTime(core.timers.now())) {
            core.connections.probe(connection);
            return false;
        }
        if (!lacksId) {
            return true;
        }
        long expiry = map.logMicros(core.timers.now()) + leftNanos() / 1_000 + GRACE_MICROS;
        sequenceNumber = core.series.next();
        identity = sequenceNumber.words(expiry);
        return true;
    }

    /// Lets the next attempt take a new id. No attempt with the present one may have been applied.
    private void forgetIdentity() {
        identity = List.of();
        if (sequenceNumber != null) {
            sequenceNumber.close();
            sequenceNumber = null;
            core.series.flushAcks();
        }
    }

    private List<String> words(boolean asksForKey, boolean yields) {
        List<String> words = new ArrayList<>(command.words());
        words.addAll(identity);
        if (isTimedRequest) {
            long expiry = core.connections.map.logMicros(core.timers.now()) + TIMED_REQUEST_MICROS;
            words.addAll(List.of("EXPIRY", Long.toString(expiry)));
        }
        if (asksForKey) {
            words.add("WITHKEY");
        }
        if (yields) {
            words.add("YIELD");
        }
        if (command.hasTimeout()) {
            // before the deadline, so that a rejection arrives in time
            long nanos =
                    Math.min(
                            command.runsHandler() ? LIMIT_NANOS_MAX : limitNanos,
                            leftNanos() - Math.min(250 * MILLI, leftNanos() / 10));
            words.addAll(List.of("TIMEOUT", Long.toString(Math.max(1, nanos / MILLI))));
        }
        return words;
    }

    private long leftNanos() {
        return untilNanos - core.timers.nanos();
    }

    private final class Sent implements NodeConnection.Attempt {
        private final NodeConnection connection;
        private final ClientTime time = core.timers.now();
        private final WriteSeries.@Nullable SequenceNumber own = sequenceNumber;
        private final boolean asksForKey = core.routes.asks(command, core.timers.nanos());

        Sent(NodeConnection connection) {
            this.connection = connection;
        }

        @Override
        public void replied(RespValue reply) {
            inFlight.remove(connection);
            RespValue.Failure error = reply instanceof RespValue.Failure one ? one : null;
            core.connections.served(connection, error != null && RETRIED.contains(error.code()));
            if (error != null && error.code().equals("BACKLOG")) {
                waitBehind(error.message());
                return;
            }
            if (own != null && (error == null || !error.code().equals("TRYAGAIN"))) {
                own.used(connection, reply.textLength());
            }
            if (asksForKey && reply instanceof RespValue.Items) {
                core.routes.learn(command, reply.at(1).text(), core.timers.nanos());
                end(new CallEnd.Replied(reply.at(0), time, connection.address));
            } else if (error == null || RESULTS.contains(error.code())) {
                end(new CallEnd.Replied(reply, time, connection.address));
            } else if (RETRIED.contains(error.code())) {
                if (isTimedRequest) {
                    core.connections.map.doubtLogTime(); // it may be the cause
                }
                retry(connection.address + ": " + error.message(), error.code().equals("UNKNOWN"));
            } else if (ClusterMap.isClosedRole(error.code())) {
                searchOpenCluster(error);
            } else if (!identity.isEmpty() && error.message().contains(WRONG_EXPIRY)) {
                core.connections.map.doubtLogTime();
                if (doubt == null && inFlight.isEmpty()) {
                    forgetIdentity();
                }
                retry(connection.address + ": " + error.message(), /* mayBeApplied= */ false);
            } else {
                core.connections.refreshSoon();
                fail(error.code(), error.message());
            }
        }

        @Override
        public boolean isRead() {
            return command.kind() == ClientCommand.Kind.READ;
        }

        @Override
        public void broke(String cause) {
            inFlight.remove(connection);
            retry(cause, /* mayBeApplied= */ true);
        }

        private void retry(String cause, boolean mayBeApplied) {
            if (hasEnded) {
                return;
            }
            lastFailure = cause;
            doubt = doubt == null && mayBeApplied ? cause : doubt;
            avoided = connection.address;
            if (doubt == null && inFlight.isEmpty() && own != null) {
                // an open number would hold back later results
                forgetIdentity();
            }
            if (core.timers.nanos() - time.nanos() >= limitNanos) {
                limitNanos = Math.min(2 * limitNanos, LIMIT_NANOS_MAX);
            }
            long nanos = ClientTimers.backoffNanos(failures++, PAUSE_NANOS_MAX, core.random);
            // an attempt whose reply cannot arrive would only turn a rejection into a doubt
            if (leftNanos() - nanos > 100 * MILLI) {
                plan(nanos, resume);
            }
        }
    }

    /// The call fails with the refusal of its closed cluster, unless the client finds an open one.
    private void searchOpenCluster(RespValue.Failure refusal) {
        if (hasEnded) {
            return;
        }
        ClusterMap map = core.connections.map;
        String closed = map.cluster();
        Runnable refuse =
                () -> {
                    if (map.cluster().equals(closed)) {
                        fail(refusal.code(), refusal.message());
                    }
                };
        map.closedAs(refusal.code());
        core.connections.refreshSoon();
        plan(leftNanos() / 2, refuse);
        if (core.isClosed()) {
            refuse.run();
        } else {
            core.connections.search.then(refuse);
        }
    }

    /// The new cluster may have the effect of an attempt, but has not its id (rule C14).
    void clusterChanged() {
        if (hasEnded || !hasTurn) {
            return;
        }
        if (isTiedToCluster || (command.hasEffect() && doubt != null)) {
            fail("TRYAGAIN", "the client has changed to cluster " + core.connections.map.cluster());
        } else {
            forgetIdentity();
            avoided = "";
            plan(0, resume);
        }
    }

    /// Ends the call without a result.
    void giveUp(String code, String why) {
        String cause =
                !inFlight.isEmpty()
                        ? inFlight.get(0).address + " has not replied"
                        : Objects.requireNonNullElseGet(lastFailure, core.connections::whyNone);
        fail(
                code,
                why
                        + ": "
                        + (hasTurn
                                ? cause
                                : "earlier calls to its key have not ended; send fewer at a"
                                        + " time"));
    }

    private void fail(String code, String sentence) {
        fail(new CallEnd.NotApplied(code, sentence));
    }

    /// A write is rejected only if every attempt was (rule C2).
    private void fail(CallEnd.NotApplied cause) {
        if (command.hasEffect() && (!inFlight.isEmpty() || doubt != null)) {
            end(
                    new CallEnd.InDoubt(
                            cause.sentence() + (doubt == null ? "" : "; before that: " + doubt)));
        } else {
            end(cause);
        }
    }

    private void end(CallEnd end) {
        if (!hasEnded) {
            cancel();
            core.counters.replied += end instanceof CallEnd.Replied ? 1 : 0;
            core.counters.rejected += end instanceof CallEnd.NotApplied ? 1 : 0;
            core.counters.unknown += end instanceof CallEnd.InDoubt ? 1 : 0;
            listener.accept(end);
        }
    }

    /// Stops the attempts; the listener is not called.
    public void cancel() {
        if (window != null && !hasEnded) {
            window.leave(start);
        }
        hasEnded = true;
        core.timers.cancel(deadline);
        core.timers.cancel(pause);
        core.connections.waiting.remove(WaitingCalls.Room.of(command), number);
        if (sequenceNumber != null) {
            sequenceNumber.close();
        }
        core.ended(this);
    }
}
