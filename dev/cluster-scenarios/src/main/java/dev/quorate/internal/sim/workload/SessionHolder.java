package dev.quorate.internal.sim.workload;

import dev.quorate.internal.remote.RemoteCoordination.ClaimKind;
import dev.quorate.internal.remote.RemoteCoordination.ClaimState;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A client with one session that takes locks until the session ends or the client dies; then
/// another one follows. It trusts its claims exactly as long as rule C3 allows.
public final class SessionHolder {
    private static final long MILLI = 1_000_000;
    private static final Duration WAIT = Duration.ofSeconds(2);

    /// After this time a client's request for a timed lock expires (rule C9).
    private static final long TIMED_REQUEST_MICROS = 15_000_000;

    private static final SessionNodes.User USER = new SessionNodes.User("shop");
    private static final SessionNodes.User STRANGER = new SessionNodes.User("stranger");

    /// What all clients of a run share.
    public record Shared(
            SimCluster cluster,
            World world,
            SessionNodes nodes,
            SessionCheck check,
            BooleanSupplier isRunning) {}

    private final Shared shared;
    private final SimCluster cluster;
    private final SessionNodes nodes;
    private final long lifetimeNanos;
    private long session;
    private long number;
    private long trustedUntilNanos = Long.MAX_VALUE;
    private long heldNumber;
    private boolean isDead;

    private SessionHolder(Shared shared) {
        this.shared = shared;
        cluster = shared.cluster;
        nodes = shared.nodes;
        lifetimeNanos = cluster.random().pick(List.of(5_000, 5_000, 15_000)) * MILLI;
    }

    /// Starts a client, unless the run has ended.
    public static void start(Shared shared) {
        if (shared.isRunning.getAsBoolean()) {
            new SessionHolder(shared).open();
        }
    }

    private boolean isAlive() {
        return !isDead
                && shared.isRunning.getAsBoolean()
                && shared.world.nowNanos() < trustedUntilNanos;
    }

    private void open() {
        long sentNanos = shared.world.nowNanos();
        nodes.call(
                this::isAlive,
                node -> node.open(USER, Duration.ofNanos(lifetimeNanos)),
                opened -> {
                    session = opened.session();
                    trustedUntilNanos = trustedUntil(sentNanos, opened.remainingMillis());
                    cluster.after(lifetimeNanos / 5, this::renew);
                    work();
                },
                this::refused);
    }

    private long trustedUntil(long sentNanos, long remainingMillis) {
        return sentNanos + remainingMillis * MILLI - lifetimeNanos / 3;
    }

    private void renew() {
        if (!isAlive()) {
            isDead = true;
            start(shared);
            return;
        }
        long sentNanos = shared.world.nowNanos();
        boolean isUrgent = cluster.random().nextBoolean();
        nodes.send(
                node -> node.renew(USER, session, isUrgent),
                remaining -> {
                    if (isAlive()) {
                        trustedUntilNanos =
                                Math.max(trustedUntilNanos, trustedUntil(sentNanos, remaining));
                    }
                },
                this::refused);
        cluster.after(lifetimeNanos / 5, this::renew);
    }

    private void refused(RemoteError.Code code) {
        if (code == RemoteError.Code.ENDED) {
            shared.check.ended(session);
            isDead = true;
        } else if (code != RemoteError.Code.TRYAGAIN && code != RemoteError.Code.UNKNOWN) {
            throw cluster.unsafe("a modest client of session " + session + " gets " + code);
        }
    }

    private void work() {
        switch (cluster.random().nextInt(16)) {
            case 0 -> close();
            case 1 -> intrude();
            case 2, 3 -> holdForTime();
            case 4 ->
                    nodes.call(
                            this::isAlive,
                            node -> node.next(USER, "orders", 1),
                            taken -> {
                                shared.check.numbered(taken);
                                work();
                            },
                            this::refused);
            default -> claim();
        }
    }

    private void close() {
        isDead = true;
        nodes.send(
                node -> node.close(USER, session), _ -> shared.check.ended(session), this::refused);
    }

    /// Another user tries to use this session.
    private void intrude() {
        long last = Math.max(1, number);
        List<SessionNodes.Command<Object>> commands =
                List.of(
                        node -> node.renew(STRANGER, session, true).thenApply(_ -> "renewed"),
                        node -> node.release(STRANGER, session, last).thenApply(_ -> "released"));
        nodes.send(
                cluster.random().pick(commands),
                what -> {
                    throw cluster.unsafe("another user has " + what + " in session " + session);
                },
                _ -> {});
        work();
    }

    private void holdForTime() {
        String holder = session + " " + ++number;
        Duration time = Duration.ofMillis(1 + cluster.random().nextInt(3_000));
        String name = cluster.hasEdition(4) && number % 2 == 0 ? SessionCheck.CLAIMED : "job";
        long expiryMicros = cluster.simulation().trueTimeMicros() + TIMED_REQUEST_MICROS;
        nodes.send(
                node -> node.hold(USER, name, holder, time, expiryMicros),
                _ -> {
                    keep(name, holder, 1, time, time);
                    keep(name, holder, 2, Duration.ZERO, time);
                },
                this::refused);
        work();
    }

    /// Extends or releases a timed lock: at once, or after a pause that may outlast the lock.
    private void keep(String name, String holder, int step, Duration time, Duration held) {
        Runnable send =
                () -> {
                    shared.check.keeps(name, holder, time);
                    nodes.send(
                            node -> node.keep(USER, name, holder, step, time),
                            _ -> {},
                            this::refused);
                };
        if (cluster.isHarsh() && cluster.random().chance(0.7)) {
            cluster.after(cluster.random().nextLong(3 * held.toNanos()), send);
        } else {
            send.run();
        }
    }

    private void claim() {
        long own = ++number;
        ClaimKind kind = cluster.random().pick(List.of(ClaimKind.LOCK, ClaimKind.ELECTION));
        Duration wait = cluster.random().pick(List.of(Duration.ZERO, WAIT));
        ask(
                own,
                kind,
                node -> node.claim(USER, session, own, kind, SessionCheck.CLAIMED, "", wait));
        if (cluster.random().chance(0.1)) {
            release(own); // it may overtake the claim
        }
    }

    private void ask(long own, ClaimKind kind, SessionNodes.Command<ClaimState> command) {
        heldNumber = own;
        nodes.call(
                () -> isAlive() && heldNumber == own,
                command,
                state -> {
                    if (state.isFirst()) {
                        lead(own, kind, state.token());
                    } else if (cluster.random().chance(0.2)) {
                        release(own);
                    } else {
                        ask(own, kind, node -> node.await(USER, session, own, WAIT));
                    }
                },
                code -> {
                    if (code == RemoteError.Code.RELEASED) {
                        throw cluster.unsafe("claim " + own + " is gone without a release");
                    }
                    refused(code);
                });
    }

    private void lead(long own, ClaimKind kind, long token) {
        if (kind == ClaimKind.LOCK) {
            shared.check.locks(token);
        }
        shared.check.leads(kind.name(), token, () -> isAlive() && heldNumber == own);
        if (cluster.random().chance(0.05)) {
            isDead = true;
        } else {
            cluster.after(
                    cluster.random().pick(List.of(1, 100, 100, 1_000, 8_000)) * MILLI,
                    () -> release(own));
        }
    }

    private void release(long own) {
        heldNumber = 0;
        nodes.call(
                this::isAlive,
                node -> node.release(USER, session, own),
                _ -> {
                    shared.check.released(session, own);
                    cluster.after(cluster.random().nextInt(300) * MILLI, this::work);
                },
                this::refused);
    }
}
