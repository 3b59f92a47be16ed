package dev.quorate.internal.kvsim.clients;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.SessionClaim;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Clients compete for locks and elections. Tokens rise, and a holder has reported its loss before
/// its successor begins, or does so first thing after a pause.
public final class ClientLocks {
    private static final long SECOND = 1_000_000_000;

    private final SimProgram program;
    private final SimCluster cluster;
    private final Map<String, Contender> holders = new TreeMap<>();
    private final List<Contender> open = new ArrayList<>();

    /// Whether no claim may fail or be lost.
    public boolean isCalm;

    public ClientLocks(SimProgram program) {
        this.program = program;
        cluster = program.cluster;
    }

    /// Lets a client compete for a while, unless it does already for much.
    public void next(SimClient client) {
        Prng random = program.random;
        if (open.stream().filter(one -> one.client.equals(client)).count() < 3) {
            start(
                    client,
                    random.chance(0.7) ? SessionClaim.Kind.LOCK : SessionClaim.Kind.ELECTION,
                    random.pick(List.of("report", "report", "backup")),
                    random.pick(List.of(0L, SECOND, 60 * SECOND)),
                    random.nextLong(random.pick(List.of(SECOND / 50, SECOND / 2, 12 * SECOND))));
        }
    }

    /// Lets a client take a lock of its own, and keep it.
    public void keep(SimClient client) {
        start(client, SessionClaim.Kind.LOCK, client.name, 60 * SECOND, -1);
    }

    private void start(
            SimClient client, SessionClaim.Kind kind, String name, long waitNanos, long heldNanos) {
        Contender contender = new Contender(client, kind + " " + name, heldNanos);
        open.add(contender);
        client.step(core ->
                contender.claim =
                        core.claim(
                                new SessionClaim.Spec(kind, name, "", waitNanos, 10 * SECOND),
                                contender));
        cluster.mayAbandon(() -> client.step(_ -> contender.release()));
    }

    /// Waits until no running client waits or holds for a limited time: a claim that was left
    /// behind would block its queue.
    public void awaitTurns() {
        cluster.await(
                "the queues of locks",
                ClusterRest.LIMIT,
                () ->
                        open.stream()
                                .filter(one ->
                                        !one.client.isDead()
                                                && (one.heldNanos >= 0 || !one.isFirst))
                                .map(one -> one + " is open")
                                .findFirst()
                                .orElse(""));
    }

    /// Ends all claims that wait or hold for a limited time.
    public void hurry() {
        List.copyOf(open).stream()
                .filter(one -> one.heldNanos >= 0)
                .forEach(one -> {
                    one.heldNanos = 0;
                    if (one.isFirst) {
                        one.client.step(_ -> one.release());
                    }
                });
    }

    /// What group 0 has beyond so many claims and sessions; empty for nothing.
    public String leftBehind(int claims, long sessionsMax) {
        ClientTable table = Objects.requireNonNull(cluster.view()).registry().clients();
        return table.claimCount() == claims && table.usage().sessions() <= sessionsMax
                ? ""
                : table.claims() + " in " + table.sessions();
    }

    private final class Contender implements SessionClaim.Listener {
        private final SimClient client;
        private final String name;
        private long heldNanos;
        private @Nullable SessionClaim claim;
        private long token;
        private boolean isFirst;

        Contender(SimClient client, String name, long heldNanos) {
            this.client = client;
            this.name = name;
            this.heldNanos = heldNanos;
        }

        @Override
        public void given(long fencingToken) {
            token = fencingToken;
        }

        @Override
        public void first() {
            isFirst = true;
            program.count("grants");
            cluster.event(this + " is first");
            Contender before = holders.put(name, this);
            if (before != null && before.token >= token) {
                throw cluster.unsafe(this + " follows " + before);
            }
            if (before != null && open.contains(before)) {
                before.requireLoss(this);
            }
            if (heldNanos >= 0) {
                client.later(heldNanos, _ -> release());
            }
        }

        private void requireLoss(Contender successor) {
            if (client.isRunning()) {
                throw cluster.unsafe(
                        successor + " begins before " + this + " has reported its loss");
            }
            program.count("successors of stopped holders");
            client.stepFirst(_ -> {
                if (Objects.requireNonNull(claim).isFirst()) {
                    throw cluster.unsafe(
                            this + " resumes, and trusts what " + successor + " has got");
                }
            });
        }

        private void release() {
            if (open.remove(this)) {
                cluster.event(this + " releases");
                Objects.requireNonNull(claim).release(() -> {});
            }
        }

        @Override
        public void lost() {
            end("losses");
        }

        @Override
        public void missed() {
            open.remove(this);
            program.count("missed locks");
        }

        @Override
        public void failed(CallEnd.NotApplied cause) {
            if (!cause.code().matches("TRYAGAIN|CLOSED")) {
                throw cluster.unsafe(this + " has failed: " + cause);
            }
            end("failed claims");
        }

        private void end(String how) {
            cluster.event(this + ": " + how);
            if (isCalm) {
                throw cluster.unsafe(this + " is among the " + how + " of a rolling restart");
            }
            open.remove(this);
            program.count(how);
        }

        @Override
        public String toString() {
            return name + " of " + client.name + " with token " + token;
        }
    }
}
