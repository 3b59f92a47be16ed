package dev.quorate.internal.kvsim.clients;

import dev.quorate.internal.client.core.CallEnd;
import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.SessionClaim;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.services.NumberLists;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.sim.SimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// On nodes with little room for results, loaders write with long deadlines beside a modest client.
/// Clients also try a free lock together.
///
/// Rule C7: otherwise a loader would stall. Rule C8: otherwise a free lock would go to no client.
/// Rule C12: otherwise one client could stop all others.
public final class GreedyLoaders {
    /// A client's share of it is the least that it always gets: 256 small results per node.
    public static final ResultLimits LIMITS = new ResultLimits(1 << 20, Integer.MAX_VALUE);

    private static final long SECOND = 1_000_000_000;
    private static final long MINUTES_NANOS = 240 * SECOND;
    private static final int WRITES = 1_100;
    private static final int IN_FLIGHT = 16;
    private static final String UUID = "00000000-0000-0000-0000-000000000000";

    private final SimProgram program;
    private final SimCluster cluster;
    private int started;
    private int ended;

    public GreedyLoaders(SimProgram program) {
        this.program = program;
        cluster = program.cluster;
    }

    /// A write that is refused, so that it leaves a result and no data.
    private List<String> write() {
        String key = program.random.pick(NumberLists.KEYS);
        return program.random.chance(0.05)
                ? List.of(
                        "Q.BATCH", "1", "WRITE", ClientLists.TYPE, key, "Append", "{\"number\":-1}")
                : List.of("Q.WRITE", ClientLists.TYPE, key, "Append", "{\"number\":-1}");
    }

    private void load(
            SimClient client,
            Function<List<String>, ClientCommand> command,
            long limitNanos,
            Consumer<CallEnd> check) {
        started = 0;
        ended = 0;
        Runnable[] next = new Runnable[1];
        next[0] =
                () -> {
                    if (started++ < WRITES) {
                        client.later(
                                0,
                                core ->
                                        core.call(
                                                command.apply(write()),
                                                limitNanos,
                                                end -> {
                                                    check.accept(end);
                                                    ended++;
                                                    next[0].run();
                                                }));
                    }
                };
        for (int i = 0; i < IN_FLIGHT; i++) {
            next[0].run();
        }
        cluster.await(
                "the loader " + client.name,
                Duration.ofMinutes(2),
                () -> ended == WRITES ? "" : ended + " writes have ended");
    }

    /// The present client never stalls, and leaves almost nothing.
    public void loadAndAcknowledge(SimClient client) {
        load(
                client,
                words ->
                        new ClientCommand(
                                ClientCommand.Kind.WRITE, words.get(words.size() - 3), words),
                MINUTES_NANOS,
                end -> {
                    if (!(end instanceof CallEnd.Replied)) {
                        throw cluster.unsafe("a write of the loader has ended with " + end);
                    }
                });
        cluster.simulation().run(Duration.ofSeconds(3));
        requireKeptAtMost(WRITES / 4, "the acknowledged results");
    }

    /// A client that acknowledges no results gets its share, and no more.
    public void loadWithoutAcknowledging(SimClient client) {
        long before = keptForMinutes();
        long expiry = cluster.simulation().trueTimeMicros() + MINUTES_NANOS / 1_000;
        int[] number = {0};
        load(
                client,
                words ->
                        new ClientCommand(
                                ClientCommand.Kind.REPEATABLE,
                                null,
                                Stream.concat(
                                                words.stream(),
                                                Stream.of(
                                                        "ID",
                                                        UUID + "-" + ++number[0],
                                                        "" + expiry))
                                        .toList()),
                SECOND / 4,
                end ->
                        program.count(
                                end instanceof CallEnd.NotApplied
                                        ? "writes beyond a share"
                                        : "writes within a share"));
        requireKeptAtMost(before + WRITES * 9 / 10, "the results of one client");
    }

    /// The results that outlast the next minute.
    private long keptForMinutes() {
        long untilMicros = cluster.simulation().trueTimeMicros() + 60_000_000;
        return program.nodes().stream()
                .flatMap(node -> cluster.machines(node).values().stream())
                .flatMap(machine -> machine.remembered().stream())
                .filter(row ->
                        row.name().length() == SessionKey.BYTES && !ShardRow.isOne(row.name()))
                .map(row -> SessionKey.decode(row.name()))
                .filter(key -> key.sequence() >= 0 && key.notAfterMicros() > untilMicros)
                .distinct()
                .count();
    }

    private void requireKeptAtMost(long count, String what) {
        if (keptForMinutes() > count) {
            throw cluster.unsafe(
                    what + " take " + keptForMinutes() + " rows, and may take " + count);
        }
    }

    /// Each client tries the lock again at once, and releases it at once. Every refusal must
    /// overlap a grant.
    public void tryTogether(List<SimClient> clients) {
        List<long[]> grants = new ArrayList<>();
        List<long[]> misses = new ArrayList<>();
        ended = 0;
        clients.forEach(client -> tryLock(client, 12, grants, misses));
        cluster.await(
                "the tries",
                ClusterRest.LIMIT,
                () -> ended == clients.size() ? "" : "some are open");
        for (long[] miss : misses) {
            if (grants.stream().noneMatch(grant -> grant[0] <= miss[1] && grant[1] >= miss[0])) {
                throw cluster.unsafe(
                        "a try was refused at " + miss[1] + ", although the lock was free");
            }
            program.count("refused tries");
        }
    }

    private void tryLock(SimClient client, int left, List<long[]> grants, List<long[]> misses) {
        if (left == 0) {
            ended++;
            return;
        }
        long began = cluster.simulation().trueTimeMicros();
        Consumer<List<long[]>> end =
                list -> {
                    list.add(new long[] {began, cluster.simulation().trueTimeMicros()});
                    tryLock(client, left - 1, grants, misses);
                };
        SessionClaim[] claim = new SessionClaim[1];
        SessionClaim.Listener listener =
                new SessionClaim.Listener() {
                    @Override
                    public void given(long token) {
                        client.later(0, _ -> claim[0].release(() -> end.accept(grants)));
                    }

                    @Override
                    public void first() {}

                    @Override
                    public void lost() {
                        throw cluster.unsafe(client.name + " has lost a lock without a fault");
                    }

                    @Override
                    public void missed() {
                        end.accept(misses);
                    }

                    @Override
                    public void failed(CallEnd.NotApplied cause) {
                        throw cluster.unsafe("a try has failed: " + cause);
                    }
                };
        client.later(
                0,
                core ->
                        claim[0] =
                                core.claim(
                                        new SessionClaim.Spec(
                                                SessionClaim.Kind.LOCK, "job", "", 0, 10 * SECOND),
                                        listener));
    }
}
