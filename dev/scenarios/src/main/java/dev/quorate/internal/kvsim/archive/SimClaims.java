package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.remote.RemoteCaller;
import dev.quorate.internal.remote.RemoteCalls;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.workload.SessionNodes;
import dev.quorate.metadata.MetadataView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/// The locks of one cluster in a scenario of standbys (rule S12). A node and a client keep taking
/// one lock each, and never release it. Clients also take timed locks that outlast the run.
final class SimClaims {
    private static final RemoteCaller USER = new SessionNodes.User("shop");
    private static final Duration LIFETIME = Duration.ofSeconds(5);
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final long MILLI = 1_000;

    private final SimSite site;
    private final SimCluster cluster;
    private final List<Holding> holdings = new ArrayList<>();
    private Holding ofNode = new Holding();
    private Holding ofClient = new Holding();
    private int timedLocks;

    /// One attempt at a lock, as its holder sees it.
    private final class Holding {
        /// 0 until it is granted.
        long token;

        long untilMicros;

        boolean isOver() {
            return nowMicros() >= untilMicros;
        }

        void grant(long granted) {
            token = granted;
            holdings.add(this);
        }

        void end() {
            untilMicros = 0;
        }
    }

    SimClaims(SimSite site) {
        this.site = site;
        cluster = site.cluster;
    }

    private long nowMicros() {
        return cluster.simulation().trueTimeMicros();
    }

    /// Takes the locks that have no holder, and changes a timed one.
    void act() {
        StoreProcess process = site.bank.anyProcess();
        if (process != null && ofNode.isOver()) {
            lockOnNode(process);
        }
        if (ofClient.isOver()) {
            openSession();
        }
        int number = ++timedLocks;
        if (number % 3 == 0) {
            Duration time = Duration.ofMinutes(site.bank.random.pick(List.of(0, 90)));
            send(node -> node.keep(USER, "job " + (number - 1), "me", 1, time), _ -> {});
        } else {
            send(node -> node.hold(USER, "job " + number, "me", Duration.ofHours(1)), _ -> {});
        }
    }

    private void lockOnNode(StoreProcess process) {
        Holding own = new Holding();
        own.untilMicros = Long.MAX_VALUE;
        ofNode = own;
        endWith(process, own);
        var _ =
                process.node
                        .coordinator()
                        .call(new CoordinationCall.Lock("billing", WAIT), WAIT, own::end)
                        .thenAccept(result -> {
                            if (result instanceof CallResult.Done(long token)) {
                                own.grant(token);
                            } else {
                                own.end();
                            }
                        });
    }

    private void endWith(StoreProcess process, Holding own) {
        if (!process.isUp()) {
            own.end();
        } else if (!own.isOver()) {
            cluster.after(10_000_000, () -> endWith(process, own));
        }
    }

    private void openSession() {
        Holding own = new Holding();
        long sentMicros = nowMicros();
        own.untilMicros = sentMicros + WAIT.toMillis() * MILLI;
        ofClient = own;
        send(
                node -> node.open(USER, LIFETIME),
                opened -> {
                    extend(own, sentMicros, opened.remainingMillis());
                    keep(own, opened.session());
                });
    }

    /// Rule C3.
    private void extend(Holding own, long sentMicros, long remainingMillis) {
        if (!own.isOver()) {
            long millis = remainingMillis - LIFETIME.toMillis() / 3;
            own.untilMicros = Math.max(own.untilMicros, sentMicros + millis * MILLI);
        }
    }

    /// It ignores that a node reports the end of its session, as if those replies were lost.
    private void keep(Holding own, long session) {
        if (own.isOver()) {
            return;
        }
        long sentMicros = nowMicros();
        send(node -> node.renew(USER, session, true), left -> extend(own, sentMicros, left));
        if (own.token == 0) {
            send(
                    node ->
                            node.claim(
                                    USER,
                                    session,
                                    1,
                                    RemoteCoordination.ClaimKind.ELECTION,
                                    "report",
                                    "",
                                    Duration.ZERO),
                    state -> {
                        if (state.isFirst() && own.token == 0) {
                            own.grant(state.token());
                        }
                    });
        }
        cluster.after(WAIT.toNanos(), () -> keep(own, session));
    }

    private <T> void send(
            Function<RemoteCoordination, CompletableFuture<T>> command, Consumer<T> result) {
        StoreProcess process = site.bank.anyProcess();
        if (process != null) {
            RemoteCalls calls = Objects.requireNonNull(RemoteCalls.of(process.node));
            process.after(
                    0,
                    () -> {
                        var _ = command.apply(calls.coordination()).thenAccept(result);
                    });
        }
    }

    /// The tokens of the locks on which a holder relies now.
    List<Long> trusted() {
        return holdings.stream().filter(one -> !one.isOver()).map(one -> one.token).toList();
    }

    /// The highest token that was granted; 0 for none.
    long lastToken() {
        return holdings.stream().mapToLong(one -> one.token).max().orElse(0);
    }

    /// The timed locks that are held in a view.
    static List<TimedHold> timedLocksIn(MetadataView view) {
        return view.registry().clients().holds().stream()
                .filter(hold -> hold.isHeld(view.stampMicros()))
                .toList();
    }
}
