package dev.quorate.peers.queries;

import static dev.quorate.peers.queries.AlternatingRounds.expect;
import static dev.quorate.peers.queries.AlternatingRounds.latency;

import dev.quorate.node.Queries;
import dev.quorate.node.ServiceClient;
import dev.quorate.peers.queries.AlternatingRounds.Medians;
import dev.quorate.peers.queries.AlternatingRounds.RoundFigure;
import dev.quorate.peers.queries.RatioLine.RatioLimit;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.Receipt;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.TransactionalState;
import dev.quorate.tables.Scannable;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/// The latency of gathers that read no rows: their fixed cost, and the effect of hedging.
final class GatherLatency {
    static final Service<Long, Long, Long> ECHO =
            Service.of(
                    "echo",
                    EchoState::new,
                    new Service.Codecs<>(Formats.LONG, Formats.LONG, Formats.LONG, Formats.LONG));

    /// Counts vShards.
    static final GatherOperation<Scannable, Long, Long> EMPTY =
            GatherOperation.of(
                    "bench.empty",
                    Scannable.class,
                    Formats.LONG,
                    Formats.LONG,
                    (_, vshards, _, _) -> (long) vshards.size(),
                    (_, left, right) -> left + right);

    private static final Duration STALL = Duration.ofMillis(100);
    private static final int GATHERS_PER_STALL = 50;
    private static final Consumer<Long> ALL_VSHARDS = expect((long) VShardId.COUNT);
    private static final String DATA = TableCluster.GROUPS + " groups, no rows read";

    /// @param node the node that stalls
    /// @param sequence the number of the gather
    record StallRequest(long node, long sequence) {}

    /// A service without state, which returns each request.
    private static final class EchoState implements TransactionalState<Long, Long, Long, Long> {
        @Override
        public Long apply(ServiceCommand<Long> command) {
            return command.command();
        }

        @Override
        public Long query(String key, Long query) {
            return query;
        }

        @Override
        public Long save() {
            return 0L;
        }

        @Override
        public Long save(String key) {
            return 0L;
        }

        @Override
        public void load(Long saved) {}

        @Override
        public Collection<String> keys() {
            return List.of();
        }

        @Override
        public void add(Long saved) {}

        @Override
        public void remove(String key) {}
    }

    private GatherLatency() {}

    /// Like [#EMPTY], but one group of one node stalls in every 50th gather. The stall checks its
    /// budget as any operation must, so it ends if the request is cancelled.
    ///
    /// @param self the node that registers the operation
    static GatherOperation<Scannable, StallRequest, Long> stalling(long self) {
        AtomicLong lastStalled = new AtomicLong(-1);
        return GatherOperation.of(
                "bench.stalling",
                Scannable.class,
                Formats.of(
                        (out, request) -> out.i64(request.node()).i64(request.sequence()),
                        in -> new StallRequest(in.i64(), in.i64())),
                Formats.LONG,
                (_, vshards, request, budget) -> {
                    if (request.node() == self
                            && request.sequence() % GATHERS_PER_STALL == 0
                            && lastStalled.getAndSet(request.sequence()) != request.sequence()) {
                        stall(budget);
                    }
                    return (long) vshards.size();
                },
                (_, left, right) -> left + right);
    }

    private static void stall(Budget budget) {
        long end = System.nanoTime() + STALL.toNanos();
        while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(1_000_000);
            budget.check();
        }
    }

    /// The reads use keys of all groups, so a third of them have a local leader.
    static List<RatioLine> againstRead(TableCluster cluster, AlternatingRounds rounds) {
        Queries queries = cluster.queries();
        ServiceClient<Long, Long, Long> echo = cluster.node().service(ECHO);
        AtomicLong keys = new AtomicLong();
        Medians figures =
                rounds.compare(
                        latency(0.5, () -> queries.gather(EMPTY, 0L), ALL_VSHARDS),
                        latency(
                                0.5,
                                () -> echo.read("key:" + keys.incrementAndGet(), 1L),
                                expect(1L)));
        return List.of(
                new RatioLine(
                        "median ms of an empty gather, against one linearizable read",
                        DATA,
                        figures,
                        RatioLimit.atMost(3)));
    }

    static List<RatioLine> againstUnhedged(TableCluster cluster, AlternatingRounds rounds) {
        Queries hedged = cluster.queries();
        Queries unhedged = hedged.withoutHedging();
        List<Receipt> receipts = new ArrayList<>();
        ALL_VSHARDS.accept(unhedged.onReceipt(receipts::add).gather(EMPTY, 0L));
        // a node that serves gathers, and another one than the coordinator if possible
        long node =
                receipts.getFirst().parts().stream()
                        .mapToLong(part -> part.replica().value())
                        .max()
                        .orElseThrow();
        var operation = stalling(cluster.node().view().self().value());
        AtomicLong sequence = new AtomicLong();
        Function<Queries, RoundFigure> p99 =
                queries ->
                        latency(
                                0.99,
                                () ->
                                        queries.gather(
                                                operation,
                                                new StallRequest(node, sequence.incrementAndGet())),
                                ALL_VSHARDS);
        return List.of(
                new RatioLine(
                        "p99 ms of gathers of which 2 % stall 100 ms, against unhedged",
                        DATA,
                        rounds.doubled().compare(p99.apply(hedged), p99.apply(unhedged)),
                        RatioLimit.atMost(0.3)));
    }
}
